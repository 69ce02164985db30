namespace OrleansStore.Files.Keeping;

/// <summary>The times and limits of collection, repair and rebalancing.</summary>
internal sealed record KeepingOptions
{
    /// <summary>How long a disk may be unreachable before its copies are made anew on other disks.</summary>
    public TimeSpan AbsenceTime { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How long a disk may be unreachable before a block that has a single copy left is copied.</summary>
    public TimeSpan ShortAbsenceTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a missing copy is left to the writer of the block, which names its late copies itself.</summary>
    public TimeSpan LateCopyWait { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The age up to which a block may lack copies without counting as degraded.</summary>
    public TimeSpan YoungBlockAge { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How long a datacenter must have had the same silos before blocks are spread. Blocks then move once if several silos are added.</summary>
    public TimeSpan SpreadDelay { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How often a process looks for buckets that need a keeper, and keepers look for work.</summary>
    public TimeSpan TickInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How often the disk records are read and the warnings are brought up to date, while the store has blocks.</summary>
    public TimeSpan RefreshInterval { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The pause after a step that failed, and between two attempts to drop a pinned content.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The pause between two attempts to repair a block that has no intact copy within reach.</summary>
    public TimeSpan DamagedRetryInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How long the trash keeps a file if its keyspace sets no history.</summary>
    public TimeSpan DefaultHistory { get; init; } = StoreLimits.MaxHistoryAge;

    /// <summary>The time within which a keeper must name a copy that it has ordered.</summary>
    public TimeSpan CopyDeadline { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The timeout of each read or write of records, and of each order to drop copies.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How many blocks all keepers of a process move at the same time.</summary>
    public int MaxMoves { get; init; } = 8;

    /// <summary>How many contents one keeper drops at the same time.</summary>
    public int MaxDrops { get; init; } = 4;

    /// <summary>The length of each queue of work, summed over the keepers of a keyspace. They find further work by reading the records again.</summary>
    public int QueuedRecords { get; init; } = 16_384;

    /// <summary>Returns the length of each queue of one keeper, which is also the size of the pages that it reads.</summary>
    public int QueueLengthFor(int buckets) => Math.Clamp(QueuedRecords / buckets, 8, ScanRequest.MaxLimit);
}
