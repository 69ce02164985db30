using System.Collections.Concurrent;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>The hosts whose replica is in memory. Only these get ticks. Safe for concurrent use.</summary>
internal sealed class LoadedHosts(PeerMessenger messenger, ReplicaBudget budget)
{
    private readonly ConcurrentDictionary<BucketId, BucketHost> _hosts = new();
    private readonly ConcurrentDictionary<BucketId, BucketHost> _monitored = new();

    // A copy of _hosts for the tick loop. A dictionary that was once large stays slow to enumerate.
    private (TickCounter Ticks, BucketHost Host)[] _tickOrder = [];
    private volatile bool _isTickOrderStale;
    private ClusterView? _tickedView;

    public TickSchedule Schedule { get; } = new();

    public IReadOnlyDictionary<BucketId, BucketHost> All => _hosts;

    /// <summary>The hosts that had a prepared transaction or needed a keeper since they were loaded. Periodic checks for these skip the rest.</summary>
    public IReadOnlyDictionary<BucketId, BucketHost> Monitored => _monitored;

    public bool Contains(BucketId bucket) => _hosts.ContainsKey(bucket);

    /// <summary>Whether the replica of a bucket is awake. A hibernating replica may still be in memory.</summary>
    public bool IsAwake(BucketId bucket) => _hosts.TryGetValue(bucket, out var host) && host.IsAwake;

    public void Add(BucketHost host)
    {
        budget.CountLoaded(Contains(host.Bucket) ? 0 : 1);
        _hosts[host.Bucket] = host;
        _isTickOrderStale = true;
    }

    /// <summary>Adds a loaded host to <see cref="Monitored"/>, unless it is there already.</summary>
    public void Monitor(BucketHost host) => _monitored.GetOrAdd(host.Bucket, host);

    public void Remove(BucketId bucket)
    {
        _monitored.TryRemove(bucket, out _);
        budget.CountLoaded(_hosts.TryRemove(bucket, out _) ? -1 : 0);
        _isTickOrderStale = true;
    }

    public void PostToAll(HostInput input)
    {
        foreach (var (_, host) in _hosts)
        {
            host.Post(input);
        }
    }

    /// <summary>Ticks the hosts that are due, and sends their heartbeats in one payload for each peer. Only one thread may call this at a time.</summary>
    /// <param name="view">The current view. If it has changed, all hosts get the tick.</param>
    public void Tick(ClusterView view)
    {
        var (tick, isForced) = (Schedule.Completed + 1, !ReferenceEquals(view, _tickedView));
        if (Schedule.TryBeginPass() || isForced)
        {
            // If the pass throws, the next tick repeats it.
            var earliestDue = tick + 1;
            try
            {
                earliestDue = Pass(tick, isForced);
                _tickedView = view;
            }
            finally
            {
                Schedule.ReportDue(earliestDue);
            }
        }

        Schedule.CompleteTick();
    }

    /// <returns>The first tick at which a host is due again.</returns>
    private long Pass(long tick, bool isForced)
    {
        if (_isTickOrderStale)
        {
            // Clear the flag before reading the hosts. A host that is added or removed in between sets it again.
            _isTickOrderStale = false;
            _tickOrder = [.. _hosts.Values.Select(static host => (host.Ticks, host))];
        }

        var (heartbeats, earliestDue) = (messenger.RentBatch(), long.MaxValue);
        foreach (var (ticks, host) in _tickOrder)
        {
            if (isForced || ticks.Due <= tick)
            {
                host.Tick(heartbeats, isForced);
            }

            earliestDue = Math.Min(earliestDue, ticks.Due);
        }

        messenger.SendBatch(heartbeats);
        return earliestDue;
    }
}
