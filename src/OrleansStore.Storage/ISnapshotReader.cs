namespace OrleansStore.Storage;

/// <summary>A verified snapshot that is open for reading, by one caller at a time.</summary>
public interface ISnapshotReader : IAsyncDisposable
{
    /// <summary>The descriptor of the snapshot.</summary>
    SnapshotDescriptor Descriptor { get; }

    /// <summary>Reads the content sequentially from the start, in the blocks in which it is stored.</summary>
    /// <param name="buffer">A buffer of at least <see cref="StorageOptions.SnapshotBlockBytes"/>. The caller can reuse it on completion.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <returns>How many bytes were read; 0 at the end.</returns>
    /// <exception cref="CorruptionException">A byte changed since the snapshot was opened.</exception>
    ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Reads the stored form at an offset, for sending it to another datacenter.</summary>
    /// <param name="offset">In [0, <see cref="SnapshotDescriptor.SizeBytes"/>].</param>
    /// <param name="buffer">Filled from its start.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <returns>The number of bytes read, which is less than the buffer length only at the end. The receiver verifies the bytes.</returns>
    ValueTask<int> ReadStoredAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken);
}
