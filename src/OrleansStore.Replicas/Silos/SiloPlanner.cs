using System.Numerics;
using OrleansStore.Placement;
using OrleansStore.Storage.Space;

namespace OrleansStore.Service.Silos;

/// <summary>Plans the next moves between the silos of one datacenter: rebuilds, drains, relief of full disks, alignment and balance. Does no IO.</summary>
/// <remarks>
/// Each move for balance lowers the sum of the squared sizes and loads, so the moves end as long as those stay the same.
/// <para>The size is that of the records, because the size on disk varies with merges. Load alone moves a bucket at most once an hour. A target needs twice the
/// bucket's size, and must not need relief afterwards. Balancing fills no volume above 85 % unless the source is as full, because rebuilds need the rest. Only
/// rebuilds run during a backup, which reads the replicas at which it began.</para>
/// </remarks>
internal sealed class SiloPlanner
{
    // Balancing starts at the first deviation from the mean and goes on to the second, so that small changes do not start it again.
    private const float StartDeviation = 0.10f;
    private const float EndDeviation = 0.03f;
    private const double MaxFilledShare = 0.85;

    // Every replica has at least this size, and the datacenter this load. Small and quiet buckets are thus spread by their number.
    private const long BaseBytes = 64 << 10;
    private const float BaseRate = 1_000;

    // A move must gain this part of what it would gain if source and target differed by the mean.
    private const float MinGain = 0.02f;

    // Among the moves with this part of the best gain, partners and leaders decide.
    private const float SimilarGain = 0.5f;

    // The followed datacenter may be as uneven as StartDeviation. Its assignment is adopted up to the first deviation, and kept up to the second.
    private const float AlignDeviation = 0.15f;
    private const float AlignedDeviation = 0.20f;

    // Alignment alone is not worth copying more than this part of the datacenter's data.
    private const float MaxAlignedShare = 1f / 3;

    private readonly PlacementMap _map;
    private readonly SiloPartners _partners;

    // Means over different times differ whenever the load of the whole store has changed. Moves that followed them would never end.
    private readonly bool _areLoadsComparable;
    private readonly List<(BucketId Bucket, SiloId Silo)> _moves = [];

    /// <param name="map">The placement.</param>
    /// <param name="datacenter">The datacenter.</param>
    /// <param name="loads">The reports of the silos that have answered. Those of other datacenters give the sizes of a dead silo's buckets.</param>
    /// <param name="isReachable">Whether a silo can be reached.</param>
    public SiloPlanner(PlacementMap map, DatacenterId datacenter, IReadOnlyDictionary<SiloId, SiloLoad> loads, Func<SiloId, bool> isReachable)
    {
        (_map, _partners) = (map, new SiloPartners(map, datacenter));
        Shares = [.. map.Topology.SilosIn(datacenter).Select(silo => new SiloShare(silo, loads.GetValueOrDefault(silo.Id)))];
        _areLoadsComparable = !Shares.Exists(static share => share.Load is { HasShortMeans: true });
        var receivers = Shares.FindAll(static share => share.CanReceive);
        var capacity = receivers.Sum(static share => (double)share.Load!.CapacityBytes);
        receivers.ForEach(share => share.Fair = (float)(share.Load!.CapacityBytes / capacity));

        var replicas = ListReplicas(map, datacenter, loads, isReachable).ToList();
        var total = replicas.Aggregate(Vector2.Zero, static (sum, each) => sum + each.Replica.Weight);
        replicas.ForEach(each => each.Share.Add(each.Replica with { Weight = each.Replica.Weight / total }));
    }

    /// <summary>The silos, with the planned moves applied.</summary>
    public List<SiloShare> Shares { get; }

    /// <summary>Returns the moves that can start now. Call it once.</summary>
    public IReadOnlyList<(BucketId Bucket, SiloId Silo)> Plan()
    {
        var leaving = Shares.FindAll(static share => !share.Silo.IsServing && share.Replicas.Count > 0);
        foreach (var share in leaving.OrderBy(static share => share.Load is not null))
        {
            Empty(share);
        }

        Shares.FindAll(static share => share.Silo.IsServing && share.MissingBytes > 0).ForEach(Relieve);
        Shares.FindAll(static share => share.Silo.IsServing).ForEach(Redirect);
        if (Shares.Find(static share => share is { Silo.IsServing: true, Load: null }) is { } silent && Shares.Count > 1)
        {
            silent.WaitsFor = "It does not answer. Its replicas are rebuilt after --silo-absence, or at once after `ostore silo lost`.";
        }
        else if (leaving.Count == 0 && !TryAlign())
        {
            var isMoving = Shares.Exists(static share => share.Replicas.Exists(static replica => replica.IsArriving));
            while (TryBalance(isMoving ? EndDeviation : StartDeviation))
            {
                isMoving = true;
            }
        }

        foreach (var share in Shares)
        {
            var stuck = share.Replicas.Count(replica => replica.IsStuck && (replica.IsArriving || !share.Silo.IsServing));
            share.WaitsFor ??= stuck > 0 ? $"{stuck} buckets cannot move, because no majority of their replicas can be reached." : null;
            if (share.Load is { CatchUpBytes: > 0 and var bytes })
            {
                share.WaitsFor = $"A bucket has no majority until this silo catches up. Free {ByteText.Of(bytes)} on its disk, or bring back the other voters.";
            }
        }

        return _moves;
    }

    private static bool IsUneven(float source, float target, float deviation) => source > 1 && target < 1 && Math.Max(source - 1, 1 - target) > deviation;

    /// <summary>Whether a silo can take all these replicas at once. Balancing would undo an alignment that stopped halfway, and it would begin again.</summary>
    private static bool HasRoomToAlign(SiloShare target, PlannedReplica[] replicas)
    {
        var all = replicas[0] with { Bytes = replicas.Sum(static each => each.Bytes), StoredBytes = replicas.Sum(static each => each.StoredBytes) };
        return target is { CanReceive: true, Load: { } load } && target.CanKeep(all)
            && double.Lerp(load.FilledShare, 1, (double)all.StoredBytes / (load.FreeBytes + load.ReserveBytes)) <= MaxFilledShare;
    }

    /// <summary>Returns the gain for each unit that moves. The absolute gain would take all busy buckets first, and leave the sizes uneven.</summary>
    private float GainOf(PlannedReplica replica, SiloShare source, SiloShare target)
    {
        // Loads change all the time, so a bucket that has just moved moves again only if that also evens out the sizes.
        var gain = -(source.CostOf(-replica.Weight) + target.CostOf(replica.Weight)) - (2 * MinGain * replica.Weight);
        var mustEvenSizes = replica.IsRecent || !_areLoadsComparable;
        return replica.IsArriving || replica.IsStuck || (mustEvenSizes && gain.X <= 0) ? 0 : Vector2.Sum(gain) / replica.Weight.Length();
    }

    private IEnumerable<(SiloShare Share, PlannedReplica Replica)> ListReplicas(
        PlacementMap map, DatacenterId datacenter, IReadOnlyDictionary<SiloId, SiloLoad> loads, Func<SiloId, bool> isReachable)
    {
        var reports = loads.SelectMany(static load => load.Value.Replicas.Select(replica => (Silo: load.Key, Load: replica)))
            .ToLookup(static each => each.Load.Bucket);

        // The balancer asks other datacenters only for a rebuild or a drain. A list that used their figures otherwise could show a move that never begins.
        var usesAll = Shares.Exists(share => (share.Load is null || !share.Silo.IsServing) && map.AllBuckets.Any(each => map.IsHeldBy(each, share.Silo.Id)));
        var siblings = Shares.Select(static share => share.Silo.Id).ToHashSet();

        // A child stays with its parent until the doubling is closed.
        foreach (var bucket in map.AllBuckets.Where(bucket => !map.IsNewChild(bucket)))
        {
            var silo = map.SiloOf(bucket, datacenter);
            if (map.IsHeldBy(bucket, silo))
            {
                var known = reports[bucket.Packed].Where(each => usesAll || siblings.Contains(each.Silo)).DefaultIfEmpty();
                var voters = map.SilosOf(bucket).ToArray();
                var own = known.FirstOrDefault(each => each.Silo == silo).Load;
                var bytes = map.WitnessOf(bucket) == silo ? 0 : known.Max(static each => each.Load.Bytes);

                // A leader exchanges twice as many messages as a follower. Until a new copy has been measured, its load is derived from the leader's.
                var factor = voters[0] == silo ? 2 : 1;
                var rate = (BaseRate / map.AllBuckets.Length * factor)
                    + (own is { IsArriving: true } or { IsRecent: true, Rate: 0 } ? known.Max(static each => each.Load.Rate) / 2 * factor : own.Rate);
                var stored = bytes == 0 ? 0 : Math.Max(bytes, own is { IsArriving: false } ? own.StoredBytes : known.Max(static each => each.Load.StoredBytes));
                Shares.FindAll(share => share.Silo.Id != silo && known.Any(each => each.Silo == share.Silo.Id)).ForEach(share => share.LeavingBytes += stored);
                var isStuck = voters.Count(isReachable) <= voters.Length / 2 && !reports[bucket.Packed].Any(static each => each.Load.Leads);
                yield return (Shares.Find(share => share.Silo.Id == silo)!,
                    new PlannedReplica(bucket, bytes, new Vector2(BaseBytes + bytes, rate), own.IsArriving, own.IsRecent, isStuck)
                    {
                        StoredBytes = stored,
                        LacksSpace = own.LacksSpace,
                    });
            }
        }
    }

    private void Empty(SiloShare source)
    {
        // A silo that has lost its folder joins until its former replicas are replaced, which may need these very moves.
        var targets = Shares.FindAll(static share => share.CanReceive) is [_, ..] joined
            ? joined
            : Shares.FindAll(static share => share is { Silo.IsServing: true, Load: not null });
        foreach (var replica in source.Replicas.Where(static each => !each.IsStuck).OrderByDescending(static each => each.Bytes).ToList())
        {
            var target = targets.Where(share => share.HasRoomFor(replica)).MinBy(share => Vector2.Sum(share.CostOf(replica.Weight)));
            if (target is null)
            {
                source.WaitsFor = targets.Count > 0
                    ? "No other silo of its datacenter has enough free space. Add a silo."
                    : "No other silo of its datacenter is active and reachable.";
            }
            else if (target.HasFreeSlot)
            {
                Move(replica, source, target);
            }
        }
    }

    /// <summary>Moves buckets away from a silo that nears its reserve, whatever its share is. Other files or blocks may have taken its space.</summary>
    private void Relieve(SiloShare source)
    {
        var isBlocked = false;

        // Below the reserve, the copies to this silo may never arrive. They go elsewhere first, which frees no space.
        var isFull = source.Load!.AvailableBytes < source.Load.ReserveBytes;
        var movable = source.Replicas.FindAll(each => !each.IsStuck && (isFull || !each.IsArriving));
        foreach (var replica in movable.OrderBy(static each => (!each.IsArriving, -each.StoredBytes)).TakeWhile(_ => source.MissingBytes > 0))
        {
            isBlocked |= !TryEvict(replica, source);
        }

        source.WaitsFor ??= source.MissingBytes <= 0 ? null
            : isBlocked ? "Its disk is nearly full, and no other silo of its datacenter has room for its buckets. Add a silo."
            : source.Replicas.Exists(static each => each.IsArriving) ? "Its disk is nearly full, which may stop the copies to it. Free space, or drain it."
            : null;
    }

    /// <summary>Moves the replicas whose copies a silo refuses. A large copy may not fit although the silo is clear of its reserve.</summary>
    private void Redirect(SiloShare source)
    {
        foreach (var replica in source.Replicas.FindAll(static each => each is { LacksSpace: true, IsStuck: false }))
        {
            if (!TryEvict(replica, source))
            {
                source.WaitsFor ??= "Neither its disk nor another silo of its datacenter has room for the copy of a bucket. Free space, or add a silo.";
            }
        }
    }

    /// <summary>Returns whether a sibling has room for a replica, and moves it there unless the sibling is busy with other copies.</summary>
    private bool TryEvict(PlannedReplica replica, SiloShare source)
    {
        var target = Shares.Where(share => share != source && share.CanRelieve && share.CanKeep(replica))
            .MinBy(share => (!share.CanReceive, Vector2.Sum(share.CostOf(replica.Weight))));
        if (target is { HasFreeSlot: true })
        {
            Move(replica, source, target);
        }

        return target is not null;
    }

    /// <summary>Follows the assignment of another datacenter, if that is even enough here and near the present one. Otherwise it returns false.</summary>
    private bool TryAlign()
    {
        var places = (
            from source in Shares
            from replica in source.Replicas
            let aligned = _partners.FindAligned(replica.Bucket)
            select (Replica: replica, Source: source, Target: Shares.Find(share => share.Silo.Id == aligned) ?? source, Follows: aligned is not null)).ToList();
        var misplaced = places.FindAll(static place => place.Target != place.Source);

        // A move for load makes the loads incomparable. They must still count then, or that move would be undone.
        var ignoresLoad = misplaced.Count == 0 ? !_areLoadsComparable : Shares.Exists(static share => share.Load is { HasJustStarted: true });
        var deviation = Shares.Where(static share => share.CanReceive)
            .Select(share => share.DeviationWith(places.Where(place => place.Target == share).Select(static place => place.Replica)))
            .Max(each => (float?)Math.Max(each.X, ignoresLoad ? 0 : each.Y));
        if (!places.Exists(static place => place.Follows) || deviation > (misplaced.Count > 0 ? AlignDeviation : AlignedDeviation)
            || misplaced.Sum(static place => place.Replica.Weight.X) > MaxAlignedShare
            || !misplaced.GroupBy(static place => place.Target, static place => place.Replica).All(static group => HasRoomToAlign(group.Key, [.. group])))
        {
            return false;
        }

        foreach (var (replica, source, target, _) in misplaced)
        {
            if (replica is { IsArriving: false, IsStuck: false } && target.HasFreeSlot)
            {
                Move(replica, source, target);
            }
        }

        return true;
    }

    private bool TryBalance(float deviation)
    {
        var pairs =
            from source in Shares
            from target in Shares
            where source.CanReceive && target is { CanReceive: true, HasFreeSlot: true }
            where IsUneven(source.Ratio.X, target.Ratio.X, deviation) || (_areLoadsComparable && IsUneven(source.Ratio.Y, target.Ratio.Y, deviation))
            orderby Vector2.Sum(target.Ratio - source.Ratio)
            select (source, target);
        foreach (var (source, target) in pairs)
        {
            var useful = source.Replicas.FindAll(replica => GainOf(replica, source, target) > 0);

            // The margin is for silos that share a volume, and have measured it at different moments.
            var isFull = target.Load!.FilledShare > Math.Max(MaxFilledShare, source.Load!.FilledShare + 0.01);
            if (!isFull && Choose(useful.FindAll(target.CanKeep), source, target) is { } best)
            {
                Move(best, source, target);
                return true;
            }

            target.WaitsFor ??= useful.Count > 0 ? "It has less than its share, but its volume is too full for more." : null;
        }

        return false;
    }

    /// <summary>Chooses a useful move. It spreads the leaders of every datacenter, because the others will follow this one.</summary>
    private PlannedReplica? Choose(List<PlannedReplica> useful, SiloShare source, SiloShare target)
    {
        if (!_partners.IsWanted)
        {
            return useful.MaxBy(replica => GainOf(replica, source, target));
        }

        var enough = SimilarGain * useful.Max(replica => (float?)GainOf(replica, source, target));
        var (atSource, atTarget) = (source.Replicas.CountBy(LeaderOf).ToDictionary(), target.Replicas.CountBy(LeaderOf).ToDictionary());
        return useful.Where(replica => GainOf(replica, source, target) >= enough).MaxBy(replica => (
            _partners.GainOf(replica.Bucket, source.Silo.Id, target.Silo.Id),
            (atSource[LeaderOf(replica)] / source.Fair) - (atTarget.GetValueOrDefault(LeaderOf(replica)) / target.Fair),
            GainOf(replica, source, target)));

        DatacenterId LeaderOf(PlannedReplica replica) => _map.DatacentersOf(replica.Bucket)[0];
    }

    private void Move(PlannedReplica replica, SiloShare source, SiloShare target)
    {
        source.Remove(replica);
        target.Add(replica with { IsArriving = true, LacksSpace = false });
        _moves.Add((replica.Bucket, target.Silo.Id));
    }
}
