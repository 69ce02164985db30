using OrleansStore.Placement;
using OrleansStore.Service.Engine;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>Refuses new buckets whose replicas would not fit into memory if all were in use at once.</summary>
/// <remarks>It takes the memory of the local silo for that of all, and assumes that the replicas are spread evenly.</remarks>
internal static class ReplicaMemory
{
    /// <exception cref="StoreException">The change adds buckets beyond the limit.</exception>
    public static Topology Require(Topology present, Topology next, IBucketClient silo) =>
        CountPerSilo(next) is var count && (count <= silo.Memory.Replicas || count <= CountPerSilo(present)) ? next : throw new StoreException(
            ErrorCode.QuotaExceeded,
            $"Each silo would hold about {count} buckets, but {silo.Memory.LimitBytes >> 20} MiB of memory are enough for {silo.Memory.Replicas}. "
                + "Use fewer buckets, delete keyspaces, add silos, or give them more memory.");

    private static long CountPerSilo(Topology topology) =>
        topology.Keyspaces.Select(static each => each.Id).Append(KeyspaceId.Default)
            .Sum(id => (long)topology.CountOf(id).Value << (topology.SplitPlanOf(id).Wanted - topology.SplitPlanOf(id).Done))
        * topology.Goal.ReplicasPerBucket / topology.Silos.Length;
}
