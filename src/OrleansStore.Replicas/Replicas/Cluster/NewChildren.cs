using System.Numerics;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>Tracks which silos have the buckets that came from splits, so that no parent gives up the last copies of their records.</summary>
internal sealed class NewChildren
{
    private volatile Dictionary<BucketId, SiloId[]> _holders = [];
    private volatile bool _isUpdateWanted;

    /// <summary>Whether a replica waits for descendants that were missing at the last <see cref="Update"/>.</summary>
    public bool IsUpdateWanted => _isUpdateWanted;

    /// <summary>The number of a keyspace's children that exist on some silo.</summary>
    public int CountIn(PlacementMap map) => _holders.Count(each => each.Key.Keyspace == map.Keyspace && map.IsNewChild(each.Key) && each.Value.Length > 0);

    public bool Exists(BucketId child) => _holders.GetValueOrDefault(child) is [_, ..];

    public void Update(PlacementMap map, Func<SiloId, PositionReport?> reportOf)
    {
        _isUpdateWanted = false;
        _holders = map.AllBuckets.Where(map.IsChild).ToDictionary(
            static child => child,
            child => map.Topology.Silos.Select(static silo => silo.Id).Where(silo => reportOf(silo)?[child].Last > LogIndex.None).ToArray());
    }

    /// <summary>Whether a local replica may give up its records, to a snapshot or after a move.</summary>
    /// <remarks>An asynchronous copy may have missed doublings. It then holds its datacenter's only copy of each descendant that has not arrived.</remarks>
    public bool AllowsDrop(PlacementMap map, BucketId bucket, SiloId local, ReplicaStatus? status)
    {
        if (status is { IsHollow: true } || status?.Commit == LogIndex.None || !map.Contains(bucket))
        {
            return true;
        }

        // A replica that has not been loaded since the start may have missed every doubling after the one that created its bucket.
        var home = map.Topology.HomeOf(local);
        var stride = 1u << (map.RangeOf(bucket).FoundingBits + (status?.Splits ?? 0));
        stride = status is null ? Math.Max(stride, BitOperations.RoundUpToPowerOf2(bucket.Number + 1)) : stride;
        for (var heir = bucket with { Number = bucket.Number + stride }; map.Contains(heir); heir = heir with { Number = heir.Number + stride })
        {
            var (holders, sibling) = (_holders.GetValueOrDefault(heir, []), map.SiloOf(heir, home));
            var hasArrived = holders.Contains(local)
                || (map.IsHeldBy(heir, sibling) ? holders.Contains(sibling) : !map.LearnersOf(heir).ContainsAnyExcept(holders));
            if (!hasArrived && (holders.Length > 0 || !map.IsNewChild(heir)))
            {
                _isUpdateWanted = true;
                return false;
            }
        }

        return true;
    }

    /// <summary>A snapshot replaces a member's undivided records. It must have the child first, from its own split or from the child's leader.</summary>
    /// <remarks>A member that is leaving may never get the child, so it is enough then that its replacement and a majority have it.</remarks>
    public bool AllowsSnapshot(PlacementMap map, BucketId bucket, BucketReplica leader, ReplicaId recipient) =>
        FindHolders(map, bucket, leader) is not { } holders || holders.Contains(new SiloId(recipient.Datacenter))
        || (!leader.Config.IsVoter(recipient) && leader.State.Stateless.Contains(recipient))
        || (!map.IsHeldBy(bucket, new SiloId(recipient.Datacenter)) && AllowsMove(map, bucket, leader)
            && (leader.State.Stateless.Contains(recipient) || !LacksChild(map, bucket, map.Topology.HomeOf(new SiloId(recipient.Datacenter)), holders)));

    /// <summary>A member that is removed from the parent may never apply the split, so a majority must have the child's records first.</summary>
    public bool AllowsMove(PlacementMap map, BucketId bucket, BucketReplica leader) => FindHolders(map, bucket, leader) is not { } holders
        || holders.Count(silo => silo.Value != leader.State.Stateless.Witness.Datacenter)
            > Math.Min(leader.Config.Voters.Length, map.SilosOf(bucket).Length) / 2;

    /// <summary>Whether a datacenter is to keep the records of a bucket, but none of its silos has the child.</summary>
    private static bool LacksChild(PlacementMap map, BucketId bucket, DatacenterId datacenter, SiloId[] holders) =>
        map.SiloOf(bucket, datacenter) is var assigned && map.IsHeldBy(bucket, assigned) && map.WitnessOf(bucket) != assigned
        && !Array.Exists(holders, silo => map.Topology.HomeOf(silo) == datacenter);

    /// <summary>Returns null unless the replica has split in a doubling that is still open.</summary>
    private SiloId[]? FindHolders(PlacementMap map, BucketId bucket, BucketReplica replica) =>
        map.RangeOf(bucket) is var range && replica.State.Range.Splits > range.Splits
            ? _holders.GetValueOrDefault(bucket with { Number = range.Child.Number }, [])
            : null;
}
