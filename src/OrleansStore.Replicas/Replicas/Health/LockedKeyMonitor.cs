using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Health;

/// <summary>Finds the buckets in which an unresolved cross-bucket transaction has kept keys locked for too long.</summary>
internal sealed class LockedKeyMonitor(LoadedHosts loaded, QuorumMonitor quorums, SiloTopology topology, SiloClock clock)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // Longer than an election plus the resolution of a transaction. Older locks need an operator's attention.
    private static readonly TimeSpan Threshold = TimeSpan.FromSeconds(5);

    private volatile LockedKeys? _found;
    private MonotonicTime _nextCheck;

    /// <summary>The result of the last check; null if it found none.</summary>
    public LockedKeys? Found => _found;

    public void Tick()
    {
        if (clock.Now < _nextCheck)
        {
            return;
        }

        _nextCheck = clock.Now + CheckInterval;
        var stuck = new SortedList<BucketId, OldestPrepared>();
        foreach (var (bucket, host) in loaded.Monitored)
        {
            if (host.OldestPrepared is { } oldest && clock.Now - oldest.Since >= Threshold)
            {
                stuck[bucket] = oldest;
            }
        }

        _found = stuck.Count == 0 ? null : Describe(stuck);
    }

    private LockedKeys Describe(SortedList<BucketId, OldestPrepared> stuck)
    {
        var others = stuck.Values.SelectMany(static oldest => oldest.Part.Others).Select(static other => other.Bucket).Distinct().Order().ToList();

        // If all participants seem to have a majority, any of them may be the one that does not respond.
        var silent = others.FindAll(bucket => topology.Placement.Contains(bucket) && !quorums.HasMajority(bucket));
        return new LockedKeys(
            [.. stuck.Keys.Select(NameOf)], [.. (silent.Count > 0 ? silent : others).Select(NameOf)], stuck.Values.Max(oldest => clock.Now - oldest.Since));
    }

    private string NameOf(BucketId bucket) =>
        topology.Placement.KeyspaceOf(bucket) is { } keyspace ? $"{bucket.Number} of keyspace {keyspace.Name}" : $"{bucket}";
}
