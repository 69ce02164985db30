using System.Collections.Immutable;

namespace OrleansStore.Files.Keeping.Plans;

/// <summary>Why the copies of a block change, from the most to the least urgent.</summary>
internal enum MoveReason
{
    /// <summary>At most one intact copy can be reached.</summary>
    Endangered = 1,

    /// <summary>A copy is damaged, or its disk is lost.</summary>
    Damaged = 2,

    /// <summary>A copy was never made, or its disk has been away for too long.</summary>
    Missing = 3,

    /// <summary>A copy is on a draining disk, in a datacenter that the policy does not name, or closer to another copy than it need be.</summary>
    Misplaced = 4,

    /// <summary>The block has all its copies without this one.</summary>
    Surplus = 5,

    /// <summary>A copy is on a disk that is much fuller than another, or on a silo that has more than its share.</summary>
    Balance = 6,
}

/// <summary>A disk that can take a new copy, and the copy that then leaves the record, if any.</summary>
internal sealed record CopyTarget(KnownDisk Disk, CopyPlace? Replaced);

/// <summary>The next change to the copies of a block.</summary>
/// <param name="Reason">Why it is needed.</param>
/// <param name="Sources">The number of reachable disks with an intact copy.</param>
/// <param name="Targets">The equally good places for one new copy; empty if the move only removes <see cref="Surplus"/>.</param>
internal sealed record CopyMove(MoveReason Reason, int Sources, ImmutableArray<CopyTarget> Targets)
{
    /// <summary>The copy to remove once all of <see cref="Kept"/> have been verified.</summary>
    public CopyPlace? Surplus { get; init; }

    /// <summary>The copies that make <see cref="Surplus"/> unnecessary.</summary>
    public ImmutableArray<CopyPlace> Kept { get; init; } = [];

    /// <summary>Orders moves: repairs before all else, and among them the blocks with the fewest copies. Lower values go first.</summary>
    public int Priority => Reason <= MoveReason.Missing ? (Math.Min(Sources, 99) * 10) + (int)Reason : 1000 + (int)Reason;

    /// <summary>Draws one of the targets, weighted by free space.</summary>
    public CopyTarget Draw(IRandomSource random)
    {
        var left = (long)(random.NextUInt64() % (ulong)Targets.Sum(WeightOf));
        return Targets.First(target => (left -= WeightOf(target)) < 0);

        static long WeightOf(CopyTarget target) => Math.Max(1, target.Disk.Weight >> 20);
    }
}
