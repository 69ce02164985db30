using OrleansStore.Consensus;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables;

/// <summary>The sorted tables of all buckets of a silo. Safe for concurrent use. Calls run on the caller's scheduler, and may block it.</summary>
/// <remarks>
/// A table leads from one mark to another, and a set is a chain of tables from 0 to its mark. A table stays on disk while a pinned set or the newest snapshot
/// of its bucket needs it, for its entries or for the separated values that it holds. That snapshot is the only commit point.
/// </remarks>
internal interface ITableStore
{
    /// <summary>Raised on any thread when <see cref="MaintainAsync"/> may have new work. Handlers must not block or throw.</summary>
    event Action? WorkDue;

    /// <summary>Raised on any thread when tables of a bucket were merged or rewritten. Their holders should call <see cref="ITableSet.PinMerged"/>.</summary>
    event Action<BucketId>? Replaced;

    /// <summary>Raised on any thread when a read, a merge or a scrub finds that a table of a bucket is damaged or missing.</summary>
    event Action<BucketId, CorruptionException>? Damaged;

    /// <summary>The most memory for cached blocks. It is taken on demand, and a lower value frees it.</summary>
    long CacheBytes { get; set; }

    /// <summary>Fixes <see cref="ITableSet.IsSlow"/>, for tests whose reads take no time. Null measures it.</summary>
    bool? IsSlowOverride { get; set; }

    /// <summary>Decides, on any thread, whether a new table of a bucket is compressed. By default none is.</summary>
    Func<BucketId, bool> Compresses { get; set; }

    /// <summary>Whether a bucket has so many tables that writes should wait for merges.</summary>
    bool IsBehind { get; }

    TableStatistics Statistics { get; }

    /// <summary>Returns the uncompressed size of the tables that the newest snapshot of a bucket refers to.</summary>
    /// <remarks>It is at least their size with a value in each entry, because a copy may not share values as well.</remarks>
    long BytesOf(BucketId bucket);

    /// <summary>Raises <see cref="Damaged"/> for each bucket whose newest snapshot lacks a table, or has one that failed to load. It reads nothing.</summary>
    void CheckChains();

    /// <summary>Returns the pinned set of a snapshot that has a <see cref="SnapshotDescriptor.TableMark"/>.</summary>
    /// <exception cref="StoreException">A transient <see cref="ErrorCode.NotFound"/> if the snapshot has been replaced.</exception>
    /// <exception cref="CorruptionException">A table is damaged or missing.</exception>
    ValueTask<TablePin> OpenAsync(SnapshotDescriptor snapshot);

    /// <summary>Writes one durable table, and returns the pinned set that ends with it.</summary>
    /// <exception cref="StoreException">The table was discarded, for example because the disk is full.</exception>
    ValueTask<TablePin> FlushAsync(BucketId bucket, TableFlush flush, CancellationToken cancellationToken, SpaceUse use = SpaceUse.Snapshot);

    /// <summary>Starts a snapshot that refers to a set. The caller keeps the set pinned until the snapshot is committed or discarded.</summary>
    /// <remarks>Unlike other snapshots, it also replaces one with the same index, if that one has no tables.</remarks>
    ValueTask<ISnapshotWriter> CreateSnapshotAsync(
        BucketId bucket, Revision revision, SnapshotMetadata metadata, ITableSet tables, long expectedBytes, SpaceUse use = SpaceUse.Snapshot);

    /// <summary>Shortens the chain of a pinned set that no snapshot refers to yet, if it has grown long.</summary>
    ValueTask MergeAsync(ITableSet tables, CancellationToken cancellationToken, SpaceUse use = SpaceUse.Snapshot);

    /// <summary>Deletes the tables that are no longer needed, and performs the most urgent merge. Two calls may run at once.</summary>
    /// <remarks>Also call it every few seconds, because a change of the free space raises no <see cref="WorkDue"/>.</remarks>
    /// <returns>Whether there may be more to do now.</returns>
    ValueTask<bool> MaintainAsync(CancellationToken cancellationToken);
}
