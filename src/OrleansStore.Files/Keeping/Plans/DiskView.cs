using System.Collections.Immutable;
using OrleansStore.Files.Copies;
using OrleansStore.Placement;

namespace OrleansStore.Files.Keeping.Plans;

/// <summary>The disks and the topology as one process sees them at one time. Immutable, so a decision holds until the view is replaced.</summary>
internal sealed class DiskView
{
    private readonly Dictionary<DiskId, KnownDisk> _byId;
    private readonly Presence _unknown;

    // It has only the datacenters whose disks belong to several silos.
    private readonly Dictionary<DatacenterId, int> _meanFills;

    /// <param name="topology">The topology.</param>
    /// <param name="disks">The disks that have a report or a record. The states of their datacenter and silo are applied to them.</param>
    /// <param name="unknown">The presence of a disk that has neither.</param>
    public DiskView(Topology topology, IEnumerable<KnownDisk> disks, Presence unknown)
    {
        (Topology, _unknown) = (topology, unknown);
        Disks = [.. disks.Select(FollowTopology).OrderBy(static disk => (disk.Datacenter.Value, disk.Id.Value))];
        _byId = Disks.ToDictionary(static disk => disk.Id);
        _meanFills = Disks.Where(static disk => disk.IsServing).GroupBy(static disk => disk.Datacenter)
            .Where(static same => same.DistinctBy(static disk => disk.Owner).Count() > 1)
            .ToDictionary(static same => same.Key, static same => (int)same.Average(static disk => disk.FillPercent));
    }

    public Topology Topology { get; }

    /// <summary>The disks by datacenter and id.</summary>
    public ImmutableArray<KnownDisk> Disks { get; }

    public KnownDisk? Find(DiskId disk) => _byId.GetValueOrDefault(disk);

    public KnownDisk DiskOf(CopyPlace place) => Find(place.Disk) ?? FollowTopology(new KnownDisk(place.Disk, place.Datacenter, string.Empty)
    {
        Owner = InferOwner(place.Datacenter),
        Presence = _unknown != Presence.JustLeft && DoAllSiblingsReport(place.Datacenter) ? Presence.LongAway : _unknown,
        IsSwept = false,
    });

    /// <summary>Returns by how many percentage points one disk is fuller than another, as far as that is a reason to move a copy.</summary>
    /// <remarks><see cref="SiloShares"/> balances the silos of a datacenter. They all count with their mean fill here, or the two rules could fight.</remarks>
    public int FillDifference(KnownDisk full, KnownDisk empty) => full.Owner == empty.Owner
        ? full.FillPercent - empty.FillPercent
        : _meanFills.GetValueOrDefault(full.Datacenter, full.FillPercent) - _meanFills.GetValueOrDefault(empty.Datacenter, empty.FillPercent);

    /// <summary>Whether a copy is damaged or on a lost disk.</summary>
    public bool IsDead(CopyPlace place) => place.IsDamaged || DiskOf(place).Status == DiskStatus.Lost;

    /// <summary>Returns the reachable disks that have an intact copy.</summary>
    public List<KnownDisk> FindSources(CopySet copies) =>
        [.. copies.Places.Where(place => !IsDead(place)).Select(DiskOf).Where(static disk => disk.IsPresent).DistinctBy(static disk => disk.Id)];

    /// <summary>Returns a name that the datacenters of one region share.</summary>
    public string RegionOf(DatacenterId datacenter) => Topology.Find(datacenter)?.Region ?? $"#{datacenter.Value}";

    public string NameOf(DatacenterId datacenter) => Topology.Find(datacenter)?.Name ?? $"removed datacenter {datacenter.Value}";

    /// <summary>Whether both views lead to the same decisions. Weights only affect the draw among equally good disks.</summary>
    public bool IsEquivalentTo(DiskView other) =>
        ReferenceEquals(Topology, other.Topology) && _unknown == other._unknown
        && Disks.Select(static disk => disk with { Weight = 0 }).SequenceEqual(other.Disks.Select(static disk => disk with { Weight = 0 }));

    // A silo can die after its first block, and before its disk has a record. Its siblings are ruled out if they report their own disks.
    private SiloId InferOwner(DatacenterId datacenter) => Topology.SilosIn(datacenter).ToList() switch
    {
        [] => datacenter,
        [var only] => only.Id,
        var silos => silos.FindAll(silo => !Reports(silo)) is [var silent] ? silent.Id : SiloId.None,
    };

    // A disk without a record has no owner then, so a silo that has come back without it could not declare it lost.
    private bool DoAllSiblingsReport(DatacenterId datacenter) => Topology.SilosIn(datacenter).ToList() is { Count: > 1 } silos && silos.TrueForAll(Reports);

    private bool Reports(StoreSilo silo) => Disks.Any(disk => disk.Owner == silo.Id && disk.IsPresent);

    private KnownDisk FollowTopology(KnownDisk disk)
    {
        var (datacenter, silo) = (Topology.Find(disk.Datacenter), Topology.FindSilo(disk.Owner));
        if ((datacenter is null && WasGivenOut(disk.Datacenter)) || (silo is null ? WasGivenOut(disk.Owner) : silo.State == SiloState.Lost))
        {
            return disk with { Status = DiskStatus.Lost };
        }

        var isDraining = datacenter is { IsDraining: true } || silo is { State: SiloState.Draining };
        return disk with
        {
            Status = isDraining && disk.Status == DiskStatus.Active ? DiskStatus.Draining : disk.Status,
            Presence = silo is { IsAbsent: true } && !disk.IsPresent ? Presence.LongAway : disk.Presence,
        };
    }

    // A higher number than any in this topology belongs to a datacenter or silo that this process has not learned of yet.
    private bool WasGivenOut(DatacenterId number) => number != DatacenterId.None && number <= Topology.LastDatacenter;
}
