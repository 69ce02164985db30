using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <summary>
/// A write to storage. Writes become durable in the order in which they were emitted. Report each with <see cref="BucketReplica.CompleteWrite"/>.
/// </summary>
/// <param name="Token">Identifies the write; tokens rise.</param>
/// <param name="HardState">The hard state that replaces the stored one; null for no change.</param>
/// <param name="InstalledSnapshot">The last entry of a received snapshot that is already durable. The log restarts after it. Null for none.</param>
/// <param name="Entries">Entries that continue the log, or overwrite it from their first index on.</param>
/// <param name="CompactedTo">The log is dropped up to this entry, which a durable snapshot covers; null for none.</param>
/// <param name="DueTime">The new wake-up time of the bucket, which may be "never". Null for no change.</param>
public readonly record struct ReplicaWrite(
    ulong Token, HardState? HardState, EntryId? InstalledSnapshot, ReadOnlyMemory<Entry> Entries, EntryId? CompactedTo, DueTimeChange? DueTime);
