using OrleansStore.Consensus;

namespace OrleansStore.Storage;

/// <summary>The state of a bucket that can be read without waking it.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="HardState">Its stored hard state.</param>
/// <param name="CompactedTo">The last entry that is no longer in its log.</param>
/// <param name="LastIndex">The last index of its log.</param>
/// <param name="DueTime">The time at which it must be woken.</param>
public readonly record struct BucketSummary(BucketId Bucket, HardState HardState, EntryId CompactedTo, LogIndex LastIndex, DueTime DueTime);
