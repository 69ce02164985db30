namespace OrleansStore.Storage.Tables;

/// <summary>The gauges of a silo's tables, and its counters since the start.</summary>
/// <param name="Tables">The number of tables.</param>
/// <param name="DiskBytes">Their stored size.</param>
/// <param name="PendingMerges">The number of buckets whose merge is due or running.</param>
/// <param name="CachedBytes">The memory of the cache.</param>
/// <param name="CacheHits">The blocks that reads found in the cache.</param>
/// <param name="BlockReads">The reads from storage, without those of merges and scrubs.</param>
/// <param name="WrittenBytes">The bytes that flushes and merges have written.</param>
internal readonly record struct TableStatistics(
    int Tables, long DiskBytes, int PendingMerges, long CachedBytes, long CacheHits, long BlockReads, long WrittenBytes);
