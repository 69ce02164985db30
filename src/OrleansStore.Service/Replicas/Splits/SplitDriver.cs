using System.Collections.Concurrent;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Calls;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Upkeep;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Splits;

/// <summary>Splits the buckets of the open doublings that this silo leads, a few at a time. It stores nothing, so any later leader continues.</summary>
internal sealed class SplitDriver(SplitServices services, SiloCalls calls, ClusterMonitor cluster, BucketWaker waker, ContentFeed contents)
{
    private const int MaxRunning = 4;
    private const int MaxAttempts = 4;

    // Large buckets are divided one at a time, because each needs its size again on the disk.
    private const long LargeBytes = 64 << 20;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<BucketId, int> _slots = new();
    private readonly ConcurrentDictionary<BucketId, MonotonicTime> _retryAt = new();
    private (PlacementMap? Map, List<BucketId> Parents) _open = (null, []);
    private MonotonicTime _nextWake;

    public void Tick()
    {
        var (map, now) = (services.Topology.Placement, services.Clock.Now);
        if (_open.Map != map)
        {
            _open = (map, [.. map.AllBuckets.Where(map.IsSplitting)]);
            _retryAt.Clear();
        }

        var wakes = now >= _nextWake;
        _nextWake = wakes ? now + RetryDelay : _nextWake;
        foreach (var bucket in _open.Parents)
        {
            var (host, range) = (services.Hosts.Find(bucket), map.RangeOf(bucket));
            if (host?.LastStatus?.Splits > range.Splits)
            {
                WakeChild(bucket with { Number = range.Child.Number }, wakes);
            }
            else if (host is { IsAwake: true, LastStatus: { Role: RaftRole.Leader } status })
            {
                TryStart(bucket, range, slots: status.RecordBytes > LargeBytes ? MaxRunning : 1);
            }
            else if (wakes && host?.IsAwake != true && services.Topology.LeadersOf(bucket).Contains(services.Topology.Local))
            {
                waker.Wake(bucket);
            }
        }
    }

    // After a crash, a child may have only its snapshot, and nothing else would load it.
    private void WakeChild(BucketId child, bool isDue)
    {
        if (isDue && services.Hosts.StatusOf(child) is null or { Leader.Value: 0 })
        {
            waker.Wake(child);
        }
    }

    private void TryStart(BucketId bucket, HashRange range, int slots)
    {
        if (services.Clock.Now >= _retryAt.GetValueOrDefault(bucket) && _slots.Sum(static each => each.Value) + slots <= MaxRunning
            && _slots.TryAdd(bucket, slots))
        {
            services.Work.Run("split-proposal", async () =>
            {
                try
                {
                    await SplitAsync(bucket, range);
                }
                finally
                {
                    _retryAt[bucket] = services.Clock.Now + RetryDelay;
                    _slots.TryRemove(bucket, out _);
                }
            });
        }
    }

    private async Task SplitAsync(BucketId bucket, HashRange range)
    {
        var (request, nextAttempt) = (Divisions.EncodeRequest(bucket, range), services.Clock.Now);
        for (var attempts = 0; await services.VisitAsync(bucket, replica => ListVoters(replica, range)) is { } voters; await services.DelayAsync(PollInterval))
        {
            var areReady = true;
            foreach (var call in voters.ConvertAll(voter => calls.CallAsync(voter, SiloTopic.PrepareSplit, request, CallTimeout)))
            {
                areReady &= (await call).Body.Span is [1];
            }

            if (areReady && services.Clock.Now >= nextAttempt)
            {
                // Prepared replicas do not flush, so they must not wait for long for a bucket that does not come to rest.
                if (++attempts > MaxAttempts)
                {
                    await services.DelayAsync(3 * RetryDelay);
                    return;
                }

                nextAttempt = services.Clock.Now + RetryDelay;
                await services.VisitAsync(bucket, replica => Begin(replica, range));
            }
        }
    }

    /// <summary>Returns the voters if this replica can lead them through the split now, and keeps it awake for that. Otherwise returns null.</summary>
    private List<SiloId>? ListVoters(BucketReplica replica, HashRange range)
    {
        var (config, view) = (replica.Config, cluster.View);
        var voters = config.Voters.Select(static voter => new SiloId(voter.Datacenter)).ToList();
        if (!replica.IsAwakeLeader || replica.State.IsHollow || replica.State.Range.Splits != range.Splits || config.IsJoint || replica.IsChangingMembers
            || contents.BackupTime is not null || view.FindUnreachable(config).Exists(config.IsVoter)
            || voters.Exists(voter => view.ConditionOf(voter) != DatacenterCondition.None))
        {
            return null;
        }

        replica.Wake(services.Clock.Read());
        return voters;
    }

    private bool Begin(BucketReplica replica, HashRange range)
    {
        var isDue = replica.CanChangeMembers && ListVoters(replica, range) is not null;
        if (isDue)
        {
            replica.SplitGate.Begin(range, services.Clock.Now);
        }

        return isDue;
    }
}
