using OrleansStore.Consensus;

namespace OrleansStore.Storage.Databases;

/// <summary>The row of a bucket.</summary>
/// <param name="Writer">The bucket, with its newest writer.</param>
/// <param name="HardState">Its hard state.</param>
/// <param name="CompactedTo">The last entry that is no longer in its log.</param>
/// <param name="LastIndex">The last index of its log.</param>
/// <param name="DueTime">The time at which it must be woken.</param>
/// <param name="Snapshot">The row of its newest snapshot, or null if there is none.</param>
internal readonly record struct StoredReplica(
    ReplicaWriter Writer, HardState HardState, EntryId CompactedTo, LogIndex LastIndex, DueTime DueTime, StoredSnapshot? Snapshot)
{
    /// <summary>Whether the bucket was never written or has been removed. Only its epoch is stored in that case.</summary>
    public bool IsEmpty => HardState == HardState.Empty && CompactedTo == default && LastIndex == LogIndex.None && DueTime == DueTime.None;

    /// <summary>The row as a summary for bucket listings.</summary>
    public BucketSummary Summary => new(Writer.Bucket, HardState, CompactedTo, LastIndex, DueTime);
}
