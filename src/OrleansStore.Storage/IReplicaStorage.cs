using OrleansStore.Storage.Space;

namespace OrleansStore.Storage;

/// <summary>The durable state of all replicas of one silo.</summary>
/// <remarks>
/// The interface does not depend on files, so it can be implemented on a database whose writes are conditional on the writer epoch. Safe for concurrent use.
/// </remarks>
public interface IReplicaStorage : IAsyncDisposable
{
    /// <summary>The identity of the store and datacenter that own the data.</summary>
    StoreIdentity Identity { get; }

    /// <summary>The snapshots.</summary>
    ISnapshotStore Snapshots { get; }

    /// <summary>The tables. If it is null, the buckets stay in memory.</summary>
    internal Tables.ITableStore? Tables => null;

    /// <summary>The failure that stopped the storage, or null while it works. Once set, it never changes (invariant "a failed fsync is final").</summary>
    StoreException? Failure { get; }

    /// <summary>
    /// A description of the transient problem that currently blocks durable writes, or null if there is none. Appends wait in their bounded queue until the
    /// problem clears.
    /// </summary>
    string? Impediment { get; }

    /// <summary>Describes an old snapshot on the database server, which makes writes slower; null if there is none.</summary>
    internal string? OldSnapshot => null;

    /// <summary>The state of free space at the last check.</summary>
    DiskSpaceState Space { get; }

    /// <summary>A description of the space shortage, with figures if available. Null while <see cref="Space"/> is <see cref="DiskSpaceState.Ample"/>.</summary>
    string? Shortage => Space == DiskSpaceState.Ample ? null : "the storage has no free space left";

    /// <summary>Counters and gauges, read without waiting for the log.</summary>
    StorageStatistics Statistics { get; }

    /// <summary>Measures the free space again, so that <see cref="Space"/> can recover while nothing is written. The engine calls this periodically.</summary>
    ValueTask<DiskSpaceState> CheckSpaceAsync();

    /// <summary>The account of free space; null if the storage cannot measure it.</summary>
    internal SpaceAccount? Account => null;

    /// <summary>
    /// Lists all known buckets, ordered by id, without waking them. The result is the durable state at the time of the call, except that it omits writes that
    /// other silos made to a shared database after the storage was opened.
    /// </summary>
    IReadOnlyList<BucketSummary> ListBuckets();

    /// <summary>Reloads the list of buckets and their due times if other silos can write to this storage. Otherwise does nothing.</summary>
    /// <exception cref="CorruptionException">A snapshot that a log depends on is missing or damaged.</exception>
    /// <exception cref="StoreException">Storage cannot be reached.</exception>
    ValueTask RefreshAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Opens a replica for writing and fences its earlier writers. Their queued appends become durable before any append of the new writer, and their later
    /// appends are refused.
    /// </summary>
    /// <returns>
    /// The writer and the loaded state, which includes all appends queued earlier. If a crash occurred after a received snapshot became durable but before the
    /// log recorded it, the log has been reset to that snapshot (Raft section 7).
    /// </returns>
    /// <exception cref="StoreException">The storage failed or was closed, or (as a transient error) is currently unreachable.</exception>
    /// <exception cref="CorruptionException">Stored bytes are damaged, or the snapshot that the log depends on is missing.</exception>
    ValueTask<OpenedReplica> OpenAsync(BucketId bucket, CancellationToken cancellationToken);

    /// <summary>As <see cref="OpenAsync"/>, but may skip the entries before a snapshot with tables; see <see cref="LogState.IsPartial"/>.</summary>
    /// <remarks>If the other entries exceed <paramref name="maxLogBytes"/>, it may load none; see <see cref="LogState.UnreadLast"/>.</remarks>
    internal ValueTask<OpenedReplica> OpenRecentAsync(BucketId bucket, long maxLogBytes, CancellationToken cancellationToken) =>
        OpenAsync(bucket, cancellationToken);
}
