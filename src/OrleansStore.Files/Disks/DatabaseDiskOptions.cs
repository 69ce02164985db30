namespace OrleansStore.Files.Disks;

/// <summary>The limits of a disk in a database. They protect the Raft log, which shares the database's volume and write-ahead log.</summary>
internal sealed record DatabaseDiskOptions
{
    public const long DefaultCapacityBytes = 64_000_000_000;

    /// <summary>The most that the frames of all copies may take. PostgreSQL does not report its free space, so this stands in for it.</summary>
    public long CapacityBytes { get; init; } = DefaultCapacityBytes;

    /// <summary>The most that all silos of the datacenter together write.</summary>
    public long BytesPerSecond { get; init; } = 32 << 20;
}
