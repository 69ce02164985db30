using OrleansStore.Consensus;

namespace OrleansStore.Storage;

/// <summary>The snapshots of all buckets of a silo.</summary>
/// <remarks>
/// Safe for concurrent use. Each bucket can have one snapshot being written, one being received, and any number of readers. Calls run on the caller's scheduler
/// and may block it, so drivers use a background scheduler. A failed sync fails the whole storage (invariant "a failed fsync is final"), whereas a failed write
/// fails only its snapshot.
/// </remarks>
public interface ISnapshotStore
{
    /// <summary>Returns the newest durable snapshot of a bucket, or null if there is none.</summary>
    SnapshotDescriptor? Newest(BucketId bucket);

    /// <summary>
    /// Lists the durable snapshots of a bucket, oldest first. There is more than one only if an older one is being read or its deletion was interrupted.
    /// </summary>
    IReadOnlyList<SnapshotDescriptor> List(BucketId bucket);

    /// <summary>Starts a snapshot. Nothing of it is visible before <see cref="ISnapshotWriter.CommitAsync"/>.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="revision">The bucket's revision in it.</param>
    /// <param name="metadata">The log position of the snapshot. Its index must be above that of the newest snapshot.</param>
    /// <param name="cancellationToken">Cancels the call before anything is created.</param>
    /// <exception cref="StoreException">The file could not be created, or storage failed.</exception>
    ValueTask<ISnapshotWriter> CreateAsync(BucketId bucket, Revision revision, SnapshotMetadata metadata, CancellationToken cancellationToken);

    /// <summary>
    /// Starts a snapshot of an approximately known size, but only if there is enough free space for it in addition to the snapshots in progress.
    /// </summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.DiskFull"/> if there is not enough free space. Nothing was created.</exception>
    ValueTask<ISnapshotWriter> CreateAsync(
        BucketId bucket, Revision revision, SnapshotMetadata metadata, long expectedBytes, CancellationToken cancellationToken) =>
        CreateAsync(bucket, revision, metadata, cancellationToken);

    /// <summary>Returns whether there appears to be enough free space to write or receive a snapshot of this size now.</summary>
    bool HasRoomFor(long bytes) => true;

    /// <summary>Starts a snapshot with the space of a given use.</summary>
    internal ValueTask<ISnapshotWriter> CreateAsync(BucketId bucket, Revision revision, SnapshotMetadata metadata, long expectedBytes, SpaceUse use) =>
        CreateAsync(bucket, revision, metadata, expectedBytes, CancellationToken.None);

    /// <summary>Starts or resumes receiving a snapshot with the space of a given use.</summary>
    internal ValueTask<ISnapshotReceiver> ReceiveAsync(SnapshotDescriptor snapshot, SpaceUse use) => ReceiveAsync(snapshot, CancellationToken.None);

    /// <summary>Opens a snapshot and verifies all of it before returning a reader. It remains readable even if it is replaced and deleted.</summary>
    /// <exception cref="CorruptionException">The snapshot is damaged.</exception>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotFound"/> if the snapshot has been deleted. Open the newest one instead.</exception>
    ValueTask<ISnapshotReader> OpenAsync(SnapshotDescriptor snapshot, CancellationToken cancellationToken);

    /// <summary>Starts or resumes receiving a snapshot from the leader. Any other partly received snapshot of this bucket is discarded.</summary>
    /// <param name="snapshot">The snapshot, as described by the leader's snapshot store.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The receiver. <see cref="ISnapshotReceiver.NextOffset"/> is the offset to resume at, even after a restart of this process.</returns>
    ValueTask<ISnapshotReceiver> ReceiveAsync(SnapshotDescriptor snapshot, CancellationToken cancellationToken);

    /// <summary>Durably deletes all snapshots of a bucket. The removal of the bucket's log must already be durable.</summary>
    ValueTask RemoveAsync(BucketId bucket);
}
