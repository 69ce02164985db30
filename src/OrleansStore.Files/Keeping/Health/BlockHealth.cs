using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;
using OrleansStore.Placement;

namespace OrleansStore.Files.Keeping.Health;

/// <summary>Draws the conclusions from a count of blocks and a view of the disks. It performs no IO.</summary>
internal sealed class BlockHealth(IEnumerable<BlockGroup> groups, DiskView view)
{
    // The blocks of a keyspace that has been deleted since the count no longer matter.
    private readonly List<(BlockGroup Group, CopyPolicy Policy)> _groups =
        [.. from blocks in groups let policy = CopyPolicy.Of(view.Topology, blocks.Keyspace) where policy is not null select (blocks, policy!)];

    public DiskView View => view;

    public long Blocks => _groups.Sum(static each => each.Group.Blocks);

    public long Bytes => _groups.Sum(static each => each.Group.Bytes);

    /// <summary>The blocks whose copies are all damaged or lost.</summary>
    public long Damaged => Count((copies, _) => IsDamaged(copies));

    /// <summary>The other blocks that have fewer intact copies within reach than their policy asks for. Young blocks are left out.</summary>
    public long Degraded => _groups
        .Where(each => !IsDamaged(each.Group.Copies) && view.FindSources(each.Group.Copies).Count < each.Policy.AllCopies)
        .Sum(static each => each.Group.Blocks - each.Group.YoungBlocks);

    /// <summary>The blocks that keepers can and will repair or move.</summary>
    public long Pending => Count((copies, policy) => CopyPlanner.Plan(copies, policy, view) is { Sources: > 0 });

    /// <summary>The places that some block names.</summary>
    public IEnumerable<CopyPlace> Places => _groups.SelectMany(static each => each.Group.Copies.Places);

    /// <summary>Counts the blocks that name a disk, and their bytes.</summary>
    public (long Blocks, long Bytes) CountOn(DiskId disk)
    {
        var named = _groups.Select(static each => each.Group).Where(group => group.Copies.Places.Any(place => place.Disk == disk)).ToList();
        return (named.Sum(static group => group.Blocks), named.Sum(static group => group.Bytes));
    }

    /// <summary>Counts the blocks that have an intact copy in a silo, and would keep too few without it. One is enough for a young block.</summary>
    public long CountAtRiskWithout(SiloId silo) => _groups.Where(each => HasIntactCopyIn(each.Group.Copies, silo)).Sum(each =>
    {
        var others = view.FindSources(each.Group.Copies).Count(disk => disk.Owner != silo && disk.IsSwept);
        return others >= each.Policy.SafeCopies ? 0 : each.Group.Blocks - (others > 0 ? each.Group.YoungBlocks : 0);
    });

    /// <summary>Counts the blocks that have an intact copy in a silo.</summary>
    public long CountIn(SiloId silo) => Count((copies, _) => HasIntactCopyIn(copies, silo));

    /// <summary>Counts the blocks whose intact copies may all be in one silo.</summary>
    public long CountOnlyIn(SiloId silo) =>
        Count((copies, _) => !IsDamaged(copies) && copies.Places.All(place => view.IsDead(place) || MayBeIn(view.DiskOf(place), silo)));

    /// <summary>Counts the blocks that have lost a copy in a silo and can get a new one. A block that cannot must not hold up a join forever.</summary>
    public long CountRestorableIn(SiloId silo) => Count((copies, policy) =>
        copies.Places.Any(place => view.DiskOf(place).Owner == silo && view.IsDead(place)) && !IsDamaged(copies)
        && (view.FindSources(copies).Count == 0 || CopyPlanner.Plan(copies, policy, view) is { Targets.IsEmpty: false }));

    private bool IsDamaged(CopySet copies) => copies.Places.All(view.IsDead);

    private bool MayBeIn(KnownDisk disk, SiloId silo) => disk.Owner == silo || (disk.Owner == SiloId.None && disk.Datacenter == view.Topology.HomeOf(silo));

    private bool HasIntactCopyIn(CopySet copies, SiloId silo) => copies.Places.Any(place => view.DiskOf(place).Owner == silo && !view.IsDead(place));

    private long Count(Func<CopySet, CopyPolicy, bool> isCounted) =>
        _groups.Where(each => isCounted(each.Group.Copies, each.Policy)).Sum(static each => each.Group.Blocks);
}
