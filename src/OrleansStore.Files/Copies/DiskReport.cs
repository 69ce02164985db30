namespace OrleansStore.Files.Copies;

/// <summary>What a disk last reported about itself.</summary>
/// <param name="Id">The disk.</param>
/// <param name="Datacenter">Its datacenter.</param>
/// <param name="Silo">The name of the silo that serves it.</param>
internal sealed record DiskReport(DiskId Id, DatacenterId Datacenter, string Silo)
{
    /// <summary>The number of the silo that serves the disk. By default, it is the founding silo of the datacenter.</summary>
    public SiloId Owner { get; init; } = Datacenter;

    /// <summary>Whether this process can reach the disk now.</summary>
    public bool IsReachable { get; init; }

    /// <summary>Whether every silo of the datacenter serves the disk.</summary>
    public bool IsShared { get; init; }

    /// <summary>Whether two folders have this id. Neither accepts copies.</summary>
    public bool IsDuplicate { get; init; }

    /// <summary>When its silo opened the disk, in milliseconds since 1970.</summary>
    public long OpenedAt { get; init; }

    public long CapacityBytes { get; init; }

    /// <summary>The disk's part of the capacity that its silo was given; null if the silo uses the size of its volumes.</summary>
    public long? AllottedBytes { get; init; }

    /// <summary>The weight of the disk in the draw for a new copy: its free space, scaled to its allotted capacity.</summary>
    public long Weight => AllottedBytes is { } allotted && CapacityBytes > 0 ? (long)((double)FreeBytes / CapacityBytes * allotted) : FreeBytes;

    /// <summary>The space that copies may still use, without the reserve.</summary>
    public long FreeBytes { get; init; }

    /// <summary>The number of bytes that are being written or read.</summary>
    public long BusyBytes { get; init; }

    /// <summary>Whether the disk has space for new copies and is not being drained.</summary>
    public bool AcceptsCopies { get; init; }

    /// <summary>Always true. Release 0.9 sends eager frames only to a disk that reports it.</summary>
    public bool AcceptsEagerFrames { get; init; }

    /// <summary>Whether the volume has no inodes left above its reserve.</summary>
    public bool LacksInodes { get; init; }

    /// <summary>Whether a write or a sync has failed, so that the disk should be drained.</summary>
    public bool HasFailed { get; init; }

    /// <summary>Whether the disk holds no copy and is writing none.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>Whether the first sweep since the disk was opened has ended.</summary>
    public bool IsSwept { get; init; }

    /// <summary>The number of copies that the last sweep left in place.</summary>
    public long SweptCopies { get; init; }

    /// <summary>How far the running scrub has come, from 0 to 100; null if none is running.</summary>
    public byte? ScrubPercent { get; init; }

    /// <summary>When the last complete scrub ended; null if none has.</summary>
    public WallTime? ScrubbedAt { get; init; }

    /// <summary>Whether the disk's datacenter has a master key; null if the disk has not reported yet.</summary>
    public bool? Encrypts { get; init; }

    /// <summary>The copies in plaintext; null if the datacenter has no master key, or until they have been counted.</summary>
    public PlaintextCount? Plaintext { get; init; }
}
