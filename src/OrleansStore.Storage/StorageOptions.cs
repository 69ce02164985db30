using OrleansStore.Diagnostics;

namespace OrleansStore.Storage;

/// <summary>The limits of file storage.</summary>
public sealed class StorageOptions
{
    /// <summary>The maximum size of a snapshot block. It is part of the file format.</summary>
    public const int SnapshotBlockBytes = 64 * 1024;

    /// <summary>
    /// The size at which the log starts a new segment. Default 32 MiB; at least 4 KiB. Smaller segments free space sooner and roll over more often.
    /// </summary>
    public long SegmentBytes { get; init; } = 32L << 20;

    /// <summary>
    /// The maximum bytes of records in one batch. It also limits a single append, and the queue while a batch is being written. Default 8 MiB; at least 4 KiB,
    /// at most 64 MiB. Appends are throttled when the queue is full.
    /// </summary>
    public int MaxBatchBytes { get; init; } = 8 << 20;

    /// <summary>How far past a batch the segment is filled with zeros, so that the following batches change no file size and their fsync needs no
    /// metadata. Default 1 MiB; 0 turns it off; at most 16 MiB.</summary>
    public int ZeroAheadBytes { get; init; } = 1 << 20;

    /// <summary>The log size up to which no records are copied forward. Default 128 MiB. It bounds the log of a silo with little live data.</summary>
    public long MinRetainedBytes { get; init; } = 128L << 20;

    /// <summary>The log is kept below this multiple of its live bytes, or <see cref="MinRetainedBytes"/> if that is more. Default 3; at least 2. Copying costs
    /// at most 1 / (factor - 1) of the bytes appended.</summary>
    public int MaxRetainedFactor { get; init; } = 3;

    /// <summary>
    /// The maximum live bytes copied forward between two batches, give or take one record. Default 512 KiB; at least 4 KiB. It limits the latency that a pass
    /// adds to a commit.
    /// </summary>
    public int CopyBudgetBytes { get; init; } = 512 << 10;

    /// <summary>The number of live records in the log above which small ones are merged.</summary>
    internal int MaxIndexedRecords { get; init; } = 384 << 10;

    /// <summary>How long after the last batch an idle log writes an empty one, which proves that the last one was durable. Default 50 ms.</summary>
    public TimeSpan IdleSealDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The maximum age of the free space measurement while the log is writing. Default 1 s.</summary>
    public TimeSpan SpaceCheckInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The percentage of the volume to keep free. Default 5; in [0, 50]. Client writes are refused below this reserve.</summary>
    public int ReservePercent { get; init; } = 5;

    /// <summary>The minimum reserve, except on volumes that are too small for it (see <see cref="MaxReservePercent"/>). Default 256 MiB.</summary>
    public long MinReserveBytes { get; init; } = 256L << 20;

    /// <summary>
    /// The maximum reserve, regardless of volume size. Default 4 GiB; at least <see cref="MinReserveBytes"/>. It is exceeded only if a snapshot needs more
    /// space.
    /// </summary>
    public long MaxReserveBytes { get; init; } = 4L << 30;

    /// <summary>The maximum reserve as a percentage of the volume, which matters on small volumes. Default 25; in [1, 100].</summary>
    public int MaxReservePercent { get; init; } = 25;

    internal Tables.TableOptions Tables { get; init; } = new();

    /// <summary>
    /// Returns these options adjusted to a volume. A small volume gets fewer and smaller segments, because the log alone would otherwise fill it.
    /// </summary>
    /// <param name="volumeBytes">The size of the volume.</param>
    internal StorageOptions FittedTo(long volumeBytes)
    {
        var segment = Math.Min(SegmentBytes, Math.Max(volumeBytes / 64, 4L << 20));
        return new StorageOptions
        {
            SegmentBytes = segment,
            MinRetainedBytes = Math.Min(MinRetainedBytes, Math.Max(volumeBytes / 8, Math.Max(2 * segment, 16L << 20))),
            MaxBatchBytes = MaxBatchBytes,
            ZeroAheadBytes = ZeroAheadBytes,
            MaxRetainedFactor = MaxRetainedFactor,
            CopyBudgetBytes = CopyBudgetBytes,
            MaxIndexedRecords = MaxIndexedRecords,
            IdleSealDelay = IdleSealDelay,
            SpaceCheckInterval = SpaceCheckInterval,
            ReservePercent = ReservePercent,
            MinReserveBytes = MinReserveBytes,
            MaxReserveBytes = MaxReserveBytes,
            MaxReservePercent = MaxReservePercent,
            Tables = Tables,
        };
    }

    /// <summary>Checks every bound.</summary>
    /// <exception cref="ArgumentException">A property is out of range. The message names every such property and its value.</exception>
    public void Validate()
    {
        List<string> errors = [];
        errors.Require(SegmentBytes >= 4096, $"SegmentBytes is {SegmentBytes}; it must be at least 4096");
        errors.Require(MaxBatchBytes is >= 4096 and <= 64 << 20, $"MaxBatchBytes is {MaxBatchBytes}; it must be in [4096, {64 << 20}]");
        errors.Require(ZeroAheadBytes is >= 0 and <= 16 << 20, $"ZeroAheadBytes is {ZeroAheadBytes}; it must be in [0, {16 << 20}]");
        errors.Require(MinRetainedBytes >= 2 * SegmentBytes, $"MinRetainedBytes is {MinRetainedBytes}; it must be at least two segments of {SegmentBytes}");
        errors.Require(MaxRetainedFactor >= 2, $"MaxRetainedFactor is {MaxRetainedFactor}; it must be at least 2");
        errors.Require(
            CopyBudgetBytes >= 4096 && CopyBudgetBytes <= MaxBatchBytes,
            $"CopyBudgetBytes is {CopyBudgetBytes}; it must be in [4096, MaxBatchBytes = {MaxBatchBytes}]");
        errors.Require(IdleSealDelay > TimeSpan.Zero, $"IdleSealDelay is {IdleSealDelay}; it must be positive");
        errors.Require(SpaceCheckInterval > TimeSpan.Zero, $"SpaceCheckInterval is {SpaceCheckInterval}; it must be positive");
        errors.Require(ReservePercent is >= 0 and <= 50, $"ReservePercent is {ReservePercent}; it must be in [0, 50]");
        errors.Require(MinReserveBytes >= 0, $"MinReserveBytes is {MinReserveBytes}; it must not be negative");
        errors.Require(MaxReserveBytes >= MinReserveBytes, $"MaxReserveBytes is {MaxReserveBytes}; it must be at least MinReserveBytes = {MinReserveBytes}");
        errors.Require(MaxReservePercent is >= 1 and <= 100, $"MaxReservePercent is {MaxReservePercent}; it must be in [1, 100]");
        errors.ThrowIfAny();
    }
}
