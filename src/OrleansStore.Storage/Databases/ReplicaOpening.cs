using OrleansStore.Consensus;

namespace OrleansStore.Storage.Databases;

/// <summary>The state that a new writer loaded. From now on, only that writer can change it.</summary>
/// <param name="Replica">The row, with the epoch that was taken.</param>
/// <param name="Entries">The entries after the compaction point, verified one by one.</param>
/// <param name="HasOtherHolders">Whether another silo may still act for the bucket.</param>
/// <param name="SkippedBytes">The size of the entries that were left out.</param>
internal sealed record ReplicaOpening(StoredReplica Replica, IReadOnlyList<Entry> Entries, bool HasOtherHolders, long SkippedBytes = 0);
