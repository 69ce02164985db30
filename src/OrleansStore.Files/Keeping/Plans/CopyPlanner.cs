namespace OrleansStore.Files.Keeping.Plans;

/// <summary>Decides the next change to the copies of a block. It performs no IO.</summary>
/// <remarks>
/// A copy <em>holds</em> if it is intact, on an active disk that has not been away for too long, and in a datacenter of the policy. A copy is added if that
/// improves the <see cref="Spread"/> of the holding copies, and removed if the spread is as good without it. So moves cannot undo each other.
/// </remarks>
internal sealed class CopyPlanner
{
    /// <summary>The difference in fill, in percentage points, above which copies move to the emptier disk.</summary>
    public const int MaxFillDifference = 10;

    private readonly CopySet _copies;
    private readonly CopyPolicy _policy;
    private readonly DiskView _view;
    private readonly List<CopyPlace> _holding;
    private readonly List<KnownDisk> _holders;
    private readonly List<KnownDisk> _sources;
    private readonly Spread _spread;

    private CopyPlanner(CopySet copies, CopyPolicy policy, DiskView view)
    {
        (_copies, _policy, _view) = (copies, policy, view);
        _holding = [.. copies.Places.Where(Holds)];
        _holders = [.. _holding.Select(view.DiskOf)];
        _sources = view.FindSources(copies);
        _spread = SpreadOf(_holders);
    }

    // A disk with a dead copy qualifies. Otherwise a store with as many disks as copies could never repair anything.
    private IEnumerable<KnownDisk> FreeDisks =>
        _view.Disks.Where(disk => disk.TakesCopies && !_copies.Places.Any(place => place.Disk == disk.Id && !place.IsDamaged));

    private bool AreAllSound => _sources.Count == _copies.Places.Length && _holding.Count == _copies.Places.Length;

    private bool IsEndangered => _sources.Count < Math.Min(2, _policy.Copies);

    /// <summary>Returns the next move, or null if there is nothing to do until the copies or the view change.</summary>
    public static CopyMove? Plan(CopySet copies, CopyPolicy policy, DiskView view)
    {
        if (!copies.Places.Any(place => view.DiskOf(place).IsPresent))
        {
            return null;
        }

        var planner = new CopyPlanner(copies, policy, view);
        return planner.Add() ?? planner.StandIn() ?? planner.Trim() ?? planner.Balance();
    }

    /// <summary>Returns the move of a damaged copy, as it is, off a disk that must be emptied. It is for blocks that cannot be repaired.</summary>
    public static CopyMove? PlanEvacuation(CopySet copies, CopyPolicy policy, DiskView view)
    {
        foreach (var place in copies.Places.Where(place => place.IsDamaged && view.DiskOf(place) is { IsPresent: true, Status: DiskStatus.Draining }))
        {
            var free = view.Disks.Where(disk => disk.TakesCopies && policy.Includes(disk.Datacenter));
            if (Best(free, disk => (copies.Places.All(other => other.Disk != disk.Id), disk.Datacenter == place.Datacenter)) is [_, ..] best)
            {
                return new CopyMove(MoveReason.Misplaced, 0, [.. best.Select(disk => new CopyTarget(disk, place))]);
            }
        }

        return null;
    }

    /// <summary>Lists the disks to which a copy can move without harm. There are none while the block needs a repair or has a surplus copy.</summary>
    public static IEnumerable<KnownDisk> ListSubstitutes(CopyPlace place, CopySet copies, CopyPolicy policy, DiskView view)
    {
        var planner = new CopyPlanner(copies, policy, view);
        return planner.AreAllSound && (planner.Add() ?? planner.Trim()) is null ? planner.ListSubstitutes(place) : [];
    }

    private static List<KnownDisk> Best<TRank>(IEnumerable<KnownDisk> disks, Func<KnownDisk, TRank> rank) =>
        [.. disks.GroupBy(rank).OrderByDescending(static group => group.Key).Take(1).SelectMany(static group => group)];

    private CopyMove? Add()
    {
        var best = Best(FreeDisks.Where(disk => _policy.Includes(disk.Datacenter)), disk => SpreadOf([.. _holders, disk]));
        if (best.Count == 0 || SpreadOf([.. _holders, best[0]]).CompareTo(_spread) <= 0)
        {
            return null;
        }

        var wanted = _policy.AllCopies;
        var reason = IsEndangered ? MoveReason.Endangered
            : _copies.Places.Any(_view.IsDead) ? MoveReason.Damaged
            : _sources.Count < wanted && _spread.Provided + _spread.Asynchronous < wanted ? MoveReason.Missing
            : MoveReason.Misplaced;
        return new CopyMove(reason, _sources.Count, [.. best.Select(disk => new CopyTarget(disk, FindReplaced(disk)))]);
    }

    /// <summary>Gives a block with one copy left a second one, even in the same datacenter or at the witness.</summary>
    private CopyMove? StandIn()
    {
        if (!IsEndangered || _sources.Count == 0 || _copies.Places.Any(place => !_view.IsDead(place) && _view.DiskOf(place).Presence == Presence.JustLeft))
        {
            return null;
        }

        var isOneAway = _policy.Synchronous.Any(datacenter => !_view.Disks.Any(disk => disk.Datacenter == datacenter && disk.IsPresent));
        var free = FreeDisks.Where(disk => _policy.Includes(disk.Datacenter) || (isOneAway && disk.Datacenter == _policy.Witness));
        var best = Best(free, disk => (disk.Datacenter != _sources[0].Datacenter, disk.Silo != _sources[0].Silo));
        return best.Count == 0 ? null : new CopyMove(MoveReason.Endangered, 1, [.. best.Select(static disk => new CopyTarget(disk, null))]);
    }

    private CopyMove? Trim()
    {
        foreach (var place in _copies.Places.OrderBy(Holds).ThenByDescending(place => (!_view.DiskOf(place).IsPresent, _view.DiskOf(place).FillPercent)))
        {
            List<CopyPlace> kept = [.. _holding];
            kept.Remove(place);
            List<KnownDisk> rest = [.. kept.Select(_view.DiskOf)];

            // Only copies that can be verified now justify a removal. An asynchronous datacenter that is away must not hold up the others.
            List<KnownDisk> present = [.. rest.Where(static disk => disk.IsPresent)];
            if (SpreadOf(rest) == _spread && IsUnnecessary(place, present))
            {
                return new CopyMove(MoveReason.Surplus, _sources.Count, [])
                {
                    Surplus = place,
                    Kept = [.. kept.Where(each => _view.DiskOf(each).IsPresent)],
                };
            }
        }

        return null;
    }

    private CopyMove? Balance()
    {
        if (!AreAllSound)
        {
            return null;
        }

        foreach (var place in _holding.OrderByDescending(place => _view.DiskOf(place).FillPercent))
        {
            var full = _view.DiskOf(place);
            var emptier = ListSubstitutes(place).Where(disk => _view.FillDifference(full, disk) > MaxFillDifference);
            if (Best(emptier, disk => disk.Datacenter == full.Datacenter) is [_, ..] best)
            {
                return new CopyMove(MoveReason.Balance, _sources.Count, [.. best.Select(disk => new CopyTarget(disk, place))]);
            }
        }

        return null;
    }

    private IEnumerable<KnownDisk> ListSubstitutes(CopyPlace place) =>
        FreeDisks.Where(disk => _policy.Includes(disk.Datacenter) && SpreadOf([.. _holders.Where(holder => holder.Id != place.Disk), disk]) == _spread);

    /// <summary>Returns the copy that a new one on a disk replaces. An endangered block keeps its last source.</summary>
    private CopyPlace? FindReplaced(KnownDisk target) => _copies.Places
        .Where(place => !Holds(place) && (place.Datacenter == target.Datacenter || IsUnnecessary(place, [.. _holders, target])))
        .Where(place => !IsEndangered || _view.IsDead(place) || !_view.DiskOf(place).IsPresent)
        .OrderByDescending(place => (place.Disk == target.Id, place.Datacenter == target.Datacenter, _view.IsDead(place)))
        .Cast<CopyPlace?>()
        .FirstOrDefault();

    private bool IsUnnecessary(CopyPlace place, List<KnownDisk> others) =>
        _policy.CountProvided(others) == _policy.Copies
        && (!_policy.Asynchronous.Contains(place.Datacenter) || others.Any(disk => disk.Datacenter == place.Datacenter));

    private bool Holds(CopyPlace place) =>
        !place.IsDamaged && _view.DiskOf(place) is { Status: DiskStatus.Active, Presence: not Presence.LongAway } && _policy.Includes(place.Datacenter);

    private Spread SpreadOf(List<KnownDisk> disks)
    {
        var provided = _policy.CountProvided(disks);
        var synchronous = disks.FindAll(disk => _policy.Synchronous.Contains(disk.Datacenter));
        return new Spread(
            provided,
            _policy.Asynchronous.Count(datacenter => disks.Any(disk => disk.Datacenter == datacenter)),
            Math.Min(provided, synchronous.DistinctBy(disk => _view.RegionOf(disk.Datacenter)).Count()),
            Math.Min(provided, synchronous.DistinctBy(static disk => (disk.Datacenter, disk.Silo)).Count()));
    }

    /// <summary>How well some disks meet the policy. Earlier members weigh more, and surplus copies add nothing.</summary>
    private readonly record struct Spread(int Provided, int Asynchronous, int Regions, int Silos) : IComparable<Spread>
    {
        public int CompareTo(Spread other) =>
            (Provided, Asynchronous, Regions, Silos).CompareTo((other.Provided, other.Asynchronous, other.Regions, other.Silos));
    }
}
