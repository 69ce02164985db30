namespace OrleansStore.Storage;

/// <summary>Streams one snapshot to storage. Disposing it without <see cref="CommitAsync"/> leaves nothing behind.</summary>
public interface ISnapshotWriter : IAsyncDisposable
{
    /// <summary>Adds content. Nothing is durable before <see cref="CommitAsync"/>.</summary>
    /// <param name="data">Any number of bytes. The caller can reuse the buffer on completion.</param>
    /// <param name="cancellationToken">Checked before anything is written.</param>
    /// <exception cref="StoreException">The write failed. Dispose of the writer. The snapshot can then be taken again.</exception>
    ValueTask WriteAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken);

    /// <summary>
    /// Commits the snapshot. On completion, the snapshot and its name are durable, it is the bucket's newest snapshot, and older ones are deleted. The log may
    /// then be compacted up to it (invariant "snapshot before truncation").
    /// </summary>
    /// <exception cref="StoreException">The snapshot is not durable.</exception>
    ValueTask<SnapshotDescriptor> CommitAsync();
}
