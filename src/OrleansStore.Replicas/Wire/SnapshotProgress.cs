namespace OrleansStore.Service.Wire;

/// <summary>A progress report from the receiver of a snapshot to its sender.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Epoch">The receiver's topology epoch; not <see cref="Epoch.None"/>.</param>
/// <param name="TransferId">The transfer.</param>
/// <param name="NextOffset">The offset at which the next chunk must start; not negative. It may be lower than the offset already sent.</param>
/// <param name="Status">The status of the transfer.</param>
public readonly record struct SnapshotProgress(BucketId Bucket, Epoch Epoch, ulong TransferId, long NextOffset, SnapshotTransferStatus Status);
