using System.Runtime.InteropServices;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Silos;

/// <summary>A point-in-time view of a datacenter's replicas, merged from the reports of all its silos.</summary>
/// <param name="reports">One report per silo, or null for a silo that did not respond.</param>
internal sealed class SharedReplicas(IReadOnlyCollection<IEnumerable<SeenReplica>?> reports)
{
    private readonly Dictionary<BucketId, SeenReplica> _replicas = Merge(reports);
    private readonly bool _isComplete = !reports.Contains(null);

    /// <summary>Whether every replica of the datacenter was seen to be settled by one of its silos.</summary>
    public bool AreSettled => Progress is { IsComplete: true, Total: > 0 };

    /// <summary>How many replicas of the datacenter were seen to be settled by one of its silos.</summary>
    public JoinProgress Progress => new(_replicas.Values.Count(static replica => replica.IsSettled), _replicas.Count);

    /// <summary>The status of each replica, preferably from the silo that has it in memory.</summary>
    public IEnumerable<SeenReplica> All => _replicas.Values;

    /// <summary>Queries all silos in parallel, so the call takes no longer than the slowest silo.</summary>
    /// <param name="own">The buckets of this silo.</param>
    /// <param name="cluster">The silos.</param>
    public static async ValueTask<SharedReplicas> ReadAsync(BucketSilo own, ISiloCluster cluster) =>
        new([own.ListReplicas(), .. await Task.WhenAll(cluster.Members.Where(silo => silo != cluster.Self).Select(silo => AskAsync(cluster, silo)))]);

    /// <summary>Returns the status of a bucket's replica.</summary>
    /// <returns>
    /// Null if there is no replica, or if a silo that may have it in memory did not respond. In that case the status from the other silos may be stale.
    /// </returns>
    public LocalReplicaStatus? Find(BucketId bucket) =>
        _replicas.TryGetValue(bucket, out var replica) && (replica.IsHere || _isComplete) ? replica.Status : null;

    private static async Task<IEnumerable<SeenReplica>?> AskAsync(ISiloCluster cluster, SiloName silo)
    {
        try
        {
            return ReplicaReport.Decode((await cluster.AskAsync(silo)).Span);
        }
        catch (Exception reason) when (reason is IOException or CorruptionException)
        {
            // The silo is gone, is busy, or runs another release. The result is marked as incomplete.
            return null;
        }
    }

    private static Dictionary<BucketId, SeenReplica> Merge(IEnumerable<IEnumerable<SeenReplica>?> reports)
    {
        var merged = new Dictionary<BucketId, SeenReplica>();
        foreach (var replica in reports.SelectMany(static report => report ?? []))
        {
            ref var best = ref CollectionsMarshal.GetValueRefOrAddDefault(merged, replica.Bucket, out var isKnown);
            var isSettled = replica.IsSettled || best.IsSettled;
            best = (isKnown && Rank(best).CompareTo(Rank(replica)) >= 0 ? best : replica) with { IsSettled = isSettled };
        }

        return merged;
    }

    // Prefer the silo that has the replica in memory; among equals, the one that has seen more of its log.
    private static (bool, Term, LogIndex, LogIndex) Rank(in SeenReplica replica) =>
        (replica.IsHere, replica.Status.Term, replica.Status.Commit, replica.Status.Applied);
}
