using System.Collections.Immutable;
using OrleansStore.Files.Copies;
using OrleansStore.Placement;

namespace OrleansStore.Files.Keeping.Plans;

/// <summary>The disks and the topology as one process sees them at one time. Immutable, so a decision holds until the view is replaced.</summary>
internal sealed class DiskView
{
    private readonly Dictionary<DiskId, KnownDisk> _byId;
    private readonly Presence _unknown;

    /// <param name="topology">The topology.</param>
    /// <param name="disks">The disks that have a report or a record. The state of their datacenter is applied to them.</param>
    /// <param name="unknown">The presence of a disk that has neither.</param>
    public DiskView(Topology topology, IEnumerable<KnownDisk> disks, Presence unknown)
    {
        (Topology, _unknown) = (topology, unknown);
        Disks = [.. disks.Select(FollowDatacenter).OrderBy(static disk => (disk.Datacenter.Value, disk.Id.Value))];
        _byId = Disks.ToDictionary(static disk => disk.Id);
    }

    public Topology Topology { get; }

    /// <summary>The disks by datacenter and id.</summary>
    public ImmutableArray<KnownDisk> Disks { get; }

    public KnownDisk? Find(DiskId disk) => _byId.GetValueOrDefault(disk);

    public KnownDisk DiskOf(CopyPlace place) =>
        Find(place.Disk) ?? FollowDatacenter(new KnownDisk(place.Disk, place.Datacenter, string.Empty) { Presence = _unknown, IsSwept = false });

    /// <summary>Whether a copy is damaged or on a lost disk.</summary>
    public bool IsDead(CopyPlace place) => place.IsDamaged || DiskOf(place).Status == DiskStatus.Lost;

    /// <summary>Returns the reachable disks that have an intact copy.</summary>
    public List<KnownDisk> FindSources(CopySet copies) =>
        [.. copies.Places.Where(place => !IsDead(place)).Select(DiskOf).Where(static disk => disk.IsPresent).DistinctBy(static disk => disk.Id)];

    /// <summary>Returns a name that the datacenters of one region share.</summary>
    public string RegionOf(DatacenterId datacenter) => Topology.Find(datacenter)?.Region ?? $"#{datacenter.Value}";

    public string NameOf(DatacenterId datacenter) => Topology.Find(datacenter)?.Name ?? $"removed datacenter {datacenter.Value}";

    /// <summary>Whether both views lead to the same decisions. Free bytes only weigh the draw among equally good disks.</summary>
    public bool IsEquivalentTo(DiskView other) =>
        ReferenceEquals(Topology, other.Topology) && _unknown == other._unknown
        && Disks.Select(static disk => disk with { FreeBytes = 0 }).SequenceEqual(other.Disks.Select(static disk => disk with { FreeBytes = 0 }));

    private KnownDisk FollowDatacenter(KnownDisk disk) => Topology.Find(disk.Datacenter) switch
    {
        // A higher number than any in this topology belongs to a datacenter that this process has not learned of yet.
        null when disk.Datacenter <= Topology.LastDatacenter => disk with { Status = DiskStatus.Lost },
        { IsDraining: true } when disk.Status == DiskStatus.Active => disk with { Status = DiskStatus.Draining },
        _ => disk,
    };
}
