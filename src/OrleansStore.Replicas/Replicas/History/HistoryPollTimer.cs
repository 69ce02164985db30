using System.Collections.Concurrent;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.History;

/// <summary>Checks the deadlines of waiting history requests once a second. Their buckets may be unloaded, and then get no ticks of their own.</summary>
internal sealed class HistoryPollTimer(SiloTopology topology, SiloClock clock)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<BucketId, HistoryPolls> _polled = new();
    private MonotonicTime _nextCheck;

    /// <summary>Includes a bucket in the checks. May be called on any thread.</summary>
    public void Register(BucketId bucket, HistoryPolls polls) => _polled[bucket] = polls;

    public void Tick()
    {
        if (clock.Now < _nextCheck)
        {
            return;
        }

        _nextCheck = clock.Now + CheckInterval;
        foreach (var (bucket, polls) in _polled)
        {
            polls.CheckDeadline();
            if (topology.IsDeleted(bucket))
            {
                // The polls keep their whole host alive. The watches of a deleted keyspace end without an answer from it.
                _polled.TryRemove(bucket, out _);
            }
        }
    }
}
