namespace OrleansStore.Files.Keeping.Plans;

/// <summary>Compares the blocks on each silo of a datacenter with its share by capacity, and plans the moves that even them out. It performs no IO.</summary>
/// <remarks>
/// A copy moves only from a silo above its share to one below, and only if that lowers the sum of the squared deviations. So the moves come to an end. Not
/// safe for concurrent use.
/// </remarks>
internal sealed class SiloShares
{
    /// <summary>Moves begin if a silo deviates from its share by more than this fraction.</summary>
    public const double StartTolerance = 0.10;

    /// <summary>They end when none deviates by more than this fraction.</summary>
    public const double EndTolerance = 0.02;

    // A disk above this fill gets a copy only if the datacenter has no emptier one.
    private const int MaxFillPercent = 85;

    private readonly DiskView _view;
    private readonly IReadOnlyList<BlockGroup> _groups;
    private readonly int _blockBytes;
    private readonly int _maxFill;
    private readonly Dictionary<SiloId, Account> _accounts;

    /// <param name="datacenter">The datacenter.</param>
    /// <param name="groups">The blocks of the store.</param>
    /// <param name="view">The disks.</param>
    /// <param name="blockBytes">The length of a full block. Silos that differ by no more are even.</param>
    public SiloShares(DatacenterId datacenter, IReadOnlyList<BlockGroup> groups, DiskView view, int blockBytes)
    {
        (_view, _groups, _blockBytes) = (view, groups, blockBytes);
        var disks = view.Disks.Where(disk => disk.Datacenter == datacenter && disk.IsServing).ToList();
        _maxFill = Math.Max(MaxFillPercent, disks.Min(static disk => (int?)disk.FillPercent) ?? 0);
        var bytesByDisk = groups.SelectMany(static group => group.Copies.Places, static (group, place) => (place.Disk, group.Bytes))
            .ToLookup(static each => each.Disk, static each => each.Bytes);
        var silos = disks.GroupBy(static disk => disk.Owner).Select(silo => (
            Id: silo.Key,
            Bytes: silo.Sum(disk => bytesByDisk[disk.Id].Sum()),
            Capacity: Math.Max(1, silo.Sum(static disk => (double)disk.CapacityBytes)),
            HasSpace: silo.Any(HasSpace))).ToList();

        // A silo that has no space for its share is left out, so that the others still become even.
        var density = Density();
        silos.RemoveAll(silo => !silo.HasSpace && silo.Bytes < density * silo.Capacity);
        density = Density();
        _accounts = silos.ToDictionary(static silo => silo.Id, silo => new Account(density * silo.Capacity) { Bytes = silo.Bytes });

        double Density() => silos.Sum(static silo => silo.Bytes) / silos.Sum(static silo => silo.Capacity);
    }

    /// <summary>Returns whether a silo deviates from its share by more than a fraction of it.</summary>
    public bool IsUneven(double tolerance) => _accounts.Values.Any(account => Math.Abs(account.Excess) > tolerance * account.Share)
        && _accounts.Values.Max(static account => account.Excess) - _accounts.Values.Min(static account => account.Excess) > _blockBytes;

    /// <summary>Lists the keyspaces that have a block to move. There are none if the silos are even within a tolerance.</summary>
    public HashSet<KeyspaceId> ListMovable(double tolerance) => !IsUneven(tolerance) ? [] :
    [
        .. from blocks in _groups.Where(static each => each.Blocks > 0).GroupBy(static each => each.Keyspace)
           where blocks.Any(each => Find(each.Keyspace, each.Copies, each.Bytes / each.Blocks) is not null)
           select blocks.Key,
    ];

    /// <summary>Returns the move of a block and counts it as done, or returns null if the block should stay.</summary>
    public CopyMove? Take(KeyspaceId keyspace, CopySet copies, long length)
    {
        if (Find(keyspace, copies, length) is not var (place, targets))
        {
            return null;
        }

        _accounts[_view.DiskOf(place).Owner].Bytes -= length;
        _accounts[targets.Key].Bytes += length;
        return new CopyMove(MoveReason.Balance, copies.Places.Length, [.. targets.Select(disk => new CopyTarget(disk, place))]);
    }

    private (CopyPlace Place, IGrouping<SiloId, KnownDisk> Targets)? Find(KeyspaceId keyspace, CopySet copies, long length)
    {
        foreach (var place in copies.Places)
        {
            if (ExcessOf(_view.DiskOf(place).Owner) is > 0 and var excess && CopyPolicy.Of(_view.Topology, keyspace) is { } policy)
            {
                var targets = CopyPlanner.ListSubstitutes(place, copies, policy, _view)
                    .Where(disk => HasSpace(disk) && ExcessOf(disk.Owner) < Math.Min(0, excess - length))
                    .GroupBy(static disk => disk.Owner).MinBy(silo => ExcessOf(silo.Key));
                if (targets is not null)
                {
                    return (place, targets);
                }
            }
        }

        return null;
    }

    private double ExcessOf(SiloId silo) => _accounts.GetValueOrDefault(silo)?.Excess ?? 0;

    private bool HasSpace(KnownDisk disk) => disk.HasSpace && disk.FillPercent <= _maxFill;

    private sealed class Account(double share)
    {
        public double Share => share;

        public long Bytes { get; set; }

        public double Excess => Bytes - share;
    }
}
