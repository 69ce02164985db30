using OrleansStore.Placement;
using OrleansStore.Placement.Keyspaces;
using OrleansStore.Service.Silos;

namespace OrleansStore.Datacenters.Growth;

/// <summary>The condition that most buckets of a keyspace must meet for it to double by itself.</summary>
/// <param name="Bytes">The size of the records above which a bucket meets it.</param>
/// <param name="FollowsLoad">Whether a busy leader meets it too.</param>
internal readonly record struct DoublingRule(long Bytes, bool FollowsLoad)
{
    public bool IsOn => Bytes < long.MaxValue;

    public static DoublingRule Of(PlacementMap map, SplitPlan plan)
    {
        var bytes = plan.SplitBytes > 0 && !map.HasOneOrder ? plan.SplitBytes : long.MaxValue;
        return map.Grows && map.BucketCount.Value < SplitPlan.Slots
            ? new(Math.Min(bytes, CanSpread(map) ? SplitPlan.SpreadBytes : SplitPlan.GrowthBytes), FollowsLoad: true)
            : new(bytes, FollowsLoad: false);
    }

    public bool IsMetBy(ReplicaLoad replica) => replica.Bytes > Bytes || (FollowsLoad && replica.IsBusy);

    /// <summary>Whether more silos could hold the keyspace than hold each of its buckets.</summary>
    private static bool CanSpread(PlacementMap map)
    {
        var (topology, layout) = (map.Topology, map.LayoutOf(map.Buckets.First()));
        var holders = layout.IsRing ? topology.Goal.Datacenters.Select(static each => each.Id).ToArray() : [.. layout.All];
        return topology.Silos.Count(silo => holders.Contains(silo.Datacenter)) > (layout.IsRing ? map.ReplicasPerBucket : holders.Length);
    }
}
