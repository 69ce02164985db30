namespace OrleansStore.Storage.Log;

/// <summary>
/// The kind of change that a record makes to its bucket. The values are stored on disk, so they are append-only; 0 is never valid. See
/// <see cref="RecordFormat"/> for the layouts.
/// </summary>
internal enum RecordKind : byte
{
    /// <summary>The hard state is replaced.</summary>
    HardState = 1,

    /// <summary>Appends entries, replacing any existing entries at and after the first new index.</summary>
    Entries = 2,

    /// <summary>The log was dropped up to and including an entry, because a durable snapshot covers it.</summary>
    Compacted = 3,

    /// <summary>A received snapshot replaced the log. The log is empty and continues after the snapshot's last entry.</summary>
    SnapshotInstalled = 4,

    /// <summary>The bucket and all of its state are removed.</summary>
    BucketRemoved = 5,

    /// <summary>The due time is replaced.</summary>
    DueTime = 6,

    /// <summary>
    /// Live entries that were copied forward. They replace their older copies and leave the rest of the log unchanged. During replay, the older copies and the
    /// preceding entries may be in segments that have been deleted.
    /// </summary>
    EntriesCopied = 7,
}
