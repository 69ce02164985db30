using System.Collections.Immutable;
using OrleansStore.Placement.Rings;

namespace OrleansStore.Placement.Keyspaces;

/// <summary>The datacenters of all buckets of the default keyspace under one goal.</summary>
/// <param name="Count">How many buckets there are.</param>
/// <param name="Goal">The goal.</param>
/// <param name="Datacenters">The datacenters of each bucket in turn, with the primary first.</param>
internal sealed record BucketAssignments(BucketCount Count, PlacementGoal Goal, ImmutableArray<DatacenterId> Datacenters)
{
    public int PerBucket => Goal.ReplicasPerBucket;

    public static BucketAssignments Of(Topology topology, PlacementGoal goal, RingPlacement placement) =>
        new(topology.BucketCount, goal, RegionSpread.Apply(placement.ToOrderedDatacenters(), goal));

    public ReadOnlySpan<DatacenterId> Of(int bucket) => Datacenters.AsSpan().Slice(bucket * PerBucket, PerBucket);

    /// <summary>Returns whether a datacenter holds buckets under this goal.</summary>
    public bool Holds(DatacenterId datacenter) => datacenter != DatacenterId.None && Goal.Datacenters.Any(each => each.Id == datacenter);
}
