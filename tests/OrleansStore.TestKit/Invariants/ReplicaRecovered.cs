namespace OrleansStore.TestKit.Invariants;

/// <summary>The state that storage returned when a replica was opened.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Replica">The replica.</param>
/// <param name="IsAfterCrash">True if the process restarted, so queued appends may have been lost. False if the replica only slept.</param>
/// <param name="Vote">Term and vote.</param>
/// <param name="CompactedTo">The last compacted entry. Its index is 0 if the log was never compacted.</param>
/// <param name="Entries">The log after it.</param>
/// <param name="Snapshot">The newest durable snapshot, or null if there is none.</param>
public sealed record ReplicaRecovered(
    BucketId Bucket, ReplicaId Replica, bool IsAfterCrash, DurableVote Vote, LogPosition CompactedTo, IReadOnlyList<LogEntry> Entries, LogPosition? Snapshot);
