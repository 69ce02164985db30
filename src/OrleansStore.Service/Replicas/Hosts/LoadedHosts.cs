using System.Collections.Concurrent;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>The hosts whose replica is in memory. Only these get ticks. Safe for concurrent use.</summary>
internal sealed class LoadedHosts(PeerMessenger messenger)
{
    private readonly ConcurrentDictionary<BucketId, BucketHost> _hosts = new();

    // A copy of _hosts for the tick loop. A dictionary that was once large stays slow to enumerate.
    private BucketHost[] _tickOrder = [];
    private volatile bool _isTickOrderStale;

    public IReadOnlyDictionary<BucketId, BucketHost> All => _hosts;

    public bool Contains(BucketId bucket) => _hosts.ContainsKey(bucket);

    /// <summary>Whether the replica of a bucket is awake. A hibernating replica may still be in memory.</summary>
    public bool IsAwake(BucketId bucket) => _hosts.TryGetValue(bucket, out var host) && host.IsAwake;

    public void Add(BucketHost host)
    {
        _hosts[host.Bucket] = host;
        _isTickOrderStale = true;
    }

    public void Remove(BucketId bucket)
    {
        _hosts.TryRemove(bucket, out _);
        _isTickOrderStale = true;
    }

    public void PostToAll(HostInput input)
    {
        foreach (var (_, host) in _hosts)
        {
            host.Post(input);
        }
    }

    /// <summary>Ticks all hosts, and sends their heartbeats in one payload for each peer. Only one thread may call this at a time.</summary>
    public void Tick()
    {
        if (_isTickOrderStale)
        {
            // Clear the flag before reading the hosts. A host that is added or removed in between sets it again.
            _isTickOrderStale = false;
            _tickOrder = [.. _hosts.Values];
        }

        var heartbeats = messenger.RentBatch();
        foreach (var host in _tickOrder)
        {
            host.Tick(heartbeats);
        }

        messenger.SendBatch(heartbeats);
    }
}
