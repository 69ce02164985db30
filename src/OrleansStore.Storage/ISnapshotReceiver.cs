namespace OrleansStore.Storage;

/// <summary>Receives one snapshot in chunks. Disposing of the receiver keeps the received bytes, so that a later transfer can resume.</summary>
public interface ISnapshotReceiver : IAsyncDisposable
{
    /// <summary>The longest chunk, in bytes.</summary>
    const int MaxChunkBytes = 64 * 1024;

    /// <summary>
    /// The offset in the stored form at which the next chunk must start. After a restart it may be lower than the number of bytes already sent.
    /// </summary>
    long NextOffset { get; }

    /// <summary>Writes one chunk. Nothing is durable before <see cref="CommitAsync"/>.</summary>
    /// <param name="offset">Where the chunk starts.</param>
    /// <param name="chunk">1 to <see cref="MaxChunkBytes"/> bytes. The caller can reuse the buffer on completion.</param>
    /// <param name="cancellationToken">Checked before anything is written.</param>
    /// <returns>
    /// False if <paramref name="offset"/> is not <see cref="NextOffset"/>, which indicates a duplicate or a gap. Nothing is changed in that case.
    /// </returns>
    /// <exception cref="StoreException">The write failed.</exception>
    /// <exception cref="ArgumentException">The chunk is empty, too long, or reaches past the announced size.</exception>
    ValueTask<bool> TryWriteAsync(long offset, ReadOnlyMemory<byte> chunk, CancellationToken cancellationToken);

    /// <summary>
    /// Verifies every byte and switches to the snapshot atomically. On completion it is durable and is the bucket's newest snapshot. The replica then appends
    /// <see cref="LogAppend.InstalledSnapshot"/>.
    /// </summary>
    /// <returns>
    /// The newest snapshot of the bucket. This is the received snapshot, unless one with the same or a later index became durable in the meantime, in which
    /// case the received one is discarded.
    /// </returns>
    /// <exception cref="CorruptionException">
    /// The received bytes are not the announced snapshot. They were discarded, and the transfer must restart at offset 0.
    /// </exception>
    /// <exception cref="StoreException">The snapshot is not durable.</exception>
    /// <exception cref="InvalidOperationException">The snapshot is incomplete.</exception>
    ValueTask<SnapshotDescriptor> CommitAsync();
}
