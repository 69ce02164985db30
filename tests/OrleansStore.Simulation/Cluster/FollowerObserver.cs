using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Placement;
using OrleansStore.Service.Routing;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Counts the follower commits and local reads that clients get, and the circumstances of their replicas. It judges nothing.</summary>
/// <remarks>The counters of the router would also include the answers for which a follower has waited for its leader.</remarks>
internal sealed class FollowerObserver(SimCluster cluster)
{
    public const string Commit = "follower commit";
    public const string LocalRead = "local read";
    public const string Expiring = "of an expiring record";

    /// <summary>Notes a write that has just been acknowledged. It counts if the replica of that datacenter has committed more than its leader.</summary>
    public void ObserveWrite(StoreRouter store, IEnumerable<StoreKey> keys, string? kind = null) => Count(Commit, kind, store, keys, IsAheadOfLeader);

    /// <summary>Notes a linearizable read that has just been answered. Only under a read lease can a follower do so in less than a round trip.</summary>
    public void ObserveRead(StoreRouter store, IEnumerable<StoreKey> keys, TimeSpan begun, string? kind = null)
    {
        if (cluster.World.Time - begun < 2 * cluster.Faults.Latency)
        {
            Count(LocalRead, kind, store, keys, static (_, _) => true);
        }
    }

    private bool IsAheadOfLeader(BucketId bucket, ReplicaStatus follower) =>
        cluster[follower.Leader.Datacenter].Silo?.StatusOf(bucket) is { Role: RaftRole.Leader } leader
        && leader.Term == follower.Term && leader.Commit < follower.Commit;

    private void Count(string state, string? kind, StoreRouter store, IEnumerable<StoreKey> keys, Func<BucketId, ReplicaStatus, bool> condition)
    {
        if (!cluster.Faults.IsDistant || cluster.Datacenters.FirstOrDefault(each => each.Store == store) is not { Silo: { } silo } datacenter)
        {
            return;
        }

        var map = cluster.PlacementOf(cluster.WorkKeyspace);
        var buckets = keys.Select(key => map.BucketOf(key.Namespace, key.Bytes.Span)).Distinct().ToList();
        foreach (var bucket in buckets)
        {
            if (silo.StatusOf(bucket) is { Role: RaftRole.Follower } status && status.Leader != ReplicaId.None && condition(bucket, status))
            {
                var home = map.Topology.HomeOf(datacenter.Id);
                cluster.Reached(state);
                cluster.Reached($"{state} {kind}", kind is not null);
                cluster.Reached($"{state} in a transaction over buckets", kind is null && buckets.Count > 1);
                cluster.Reached($"{state} after a membership change", status.ConfigIndex != LogIndex.None);
                cluster.Reached($"{state} after a snapshot", cluster.Checks.States.WasOfferedSnapshot(datacenter.Id, bucket));
                cluster.Reached($"{state} after a split", status.Splits > 0);
                cluster.Reached($"{state} with a witness", map.WitnessOf(bucket) != DatacenterId.None);
                cluster.Reached($"{state} with five voters", status.Config.Voters.Length == 5);
                cluster.Reached($"{state} with several silos", cluster.Datacenters.Count(each => map.Topology.HomeOf(each.Id) == home) > 1);
                return;
            }
        }
    }
}
