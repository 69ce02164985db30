namespace OrleansStore.TestKit.Invariants;

/// <summary>A write that a replica submitted to its storage. The changes take effect in parameter order.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Replica">The replica.</param>
/// <param name="Number">The sequence number. It increases with every append of the replica, also across restarts.</param>
/// <param name="Vote">The new term and vote, or null if they are unchanged.</param>
/// <param name="Installed">The position of a snapshot that replaces the whole log, or null if none was installed.</param>
/// <param name="Entries">Consecutive entries. They replace all existing entries from the index of the first one on.</param>
/// <param name="CompactedTo">The last entry that compaction drops, or null if none is dropped.</param>
public sealed record AppendQueued(
    BucketId Bucket, ReplicaId Replica, long Number, DurableVote? Vote, LogPosition? Installed, IReadOnlyList<LogEntry> Entries, LogPosition? CompactedTo);
