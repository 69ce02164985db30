namespace OrleansStore.Storage;

/// <summary>The counters and gauges of a storage since it was opened, as published in the metrics.</summary>
public readonly record struct StorageStatistics
{
    /// <summary>Batches made durable, with one fsync each.</summary>
    public long Batches { get; init; }

    /// <summary>Appends that became durable.</summary>
    public long Appends { get; init; }

    /// <summary>Bytes of batches written.</summary>
    public long BytesWritten { get; init; }

    /// <summary>Bytes of live records copied forward so that old segments could be deleted.</summary>
    public long BytesCopiedForward { get; init; }

    /// <summary>Bytes that wait for the next batch.</summary>
    public long QueuedBytes { get; init; }

    /// <summary>Log files.</summary>
    public int Segments { get; init; }

    /// <summary>Bytes used in the log files.</summary>
    public long LogBytes { get; init; }

    /// <summary>Bytes of log records that are still needed.</summary>
    public long LiveBytes { get; init; }

    /// <summary>The free space on the volume, or the default value if the storage cannot measure it.</summary>
    public SpaceReport Space { get; init; }

    /// <summary>The part of the ballast that is sure to become usable.</summary>
    internal long AssuredBallastBytes { get; init; }

    /// <summary>Buckets that storage knows.</summary>
    public int Buckets { get; init; }
}
