using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>Tracks which silos have the children of the open doublings, so that no parent gives up the last copies of their records.</summary>
internal sealed class NewChildren
{
    private volatile Dictionary<BucketId, SiloId[]> _holders = [];

    /// <summary>The number of a keyspace's children that exist on some silo.</summary>
    public int CountIn(PlacementMap map) => _holders.Count(each => each.Key.Keyspace == map.Keyspace && map.IsNewChild(each.Key) && each.Value.Length > 0);

    public bool Exists(BucketId child) => _holders.GetValueOrDefault(child) is [_, ..];

    public void Update(PlacementMap map, Func<SiloId, PositionReport?> reportOf) => _holders = map.AllBuckets.Where(map.IsNewChild).ToDictionary(
        static child => child,
        child => map.Topology.Silos.Select(static silo => silo.Id).Where(silo => reportOf(silo)?[child].Last > LogIndex.None).ToArray());

    /// <summary>A snapshot replaces a voter's undivided records. It must have the child first, from its own split or from the child's leader.</summary>
    public bool AllowsSnapshot(PlacementMap map, BucketId bucket, BucketReplica leader, ReplicaId recipient) =>
        FindHolders(map, bucket, leader) is not { } holders || !leader.Config.IsVoter(recipient) || holders.Contains(new SiloId(recipient.Datacenter));

    /// <summary>A member that is removed from the parent may never apply the split, so a majority must have the child's records first.</summary>
    public bool AllowsMove(PlacementMap map, BucketId bucket, BucketReplica leader) => FindHolders(map, bucket, leader) is not { } holders
        || holders.Count(silo => silo.Value != leader.State.Stateless.Witness.Datacenter)
            > Math.Min(leader.Config.Voters.Length, map.SilosOf(bucket).Length) / 2;

    /// <summary>Returns null unless the replica has split in a doubling that is still open.</summary>
    private SiloId[]? FindHolders(PlacementMap map, BucketId bucket, BucketReplica replica) =>
        map.RangeOf(bucket) is var range && replica.State.Range.Splits > range.Splits
            ? _holders.GetValueOrDefault(bucket with { Number = range.Child.Number }, [])
            : null;
}
