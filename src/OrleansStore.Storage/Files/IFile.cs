namespace OrleansStore.Storage.Files;

/// <summary>An open file. Reads may run concurrently with each other and with one writer. Writes, length changes and syncs must not run concurrently.</summary>
/// <remarks>
/// Every method throws <see cref="IOException"/> if the operating system reports an error; nothing is retried. After a failed write or sync, the content on
/// disk is unknown. An open file stays readable after it is deleted or replaced. Disposing the file does not sync it.
/// </remarks>
public interface IFile : IAsyncDisposable
{
    /// <summary>The path with which the file was opened.</summary>
    string Path { get; }

    /// <summary>The current length in bytes.</summary>
    ValueTask<long> GetLengthAsync();

    /// <summary>Reads at an offset.</summary>
    /// <param name="offset">In bytes; may lie at or past the end.</param>
    /// <param name="buffer">Filled from its start; owned by the caller again when the task completes.</param>
    /// <returns>The number of bytes read. It is less than the buffer length only at the end of the file.</returns>
    ValueTask<int> ReadAsync(long offset, Memory<byte> buffer);

    /// <summary>Writes at an offset and extends the file if needed. Nothing is durable before <see cref="SyncAsync"/>.</summary>
    /// <param name="offset">In bytes. A gap before it reads as zeros.</param>
    /// <param name="data">Owned by the caller again when the task completes.</param>
    /// <exception cref="DiskFullException">The disk is full. Part of the data may have been written, and retrying the write is safe.</exception>
    ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data);

    /// <summary>Truncates the file, or extends it with zeros. The change is not durable before <see cref="SyncAsync"/>.</summary>
    ValueTask SetLengthAsync(long length);

    /// <summary>
    /// Makes all previous writes and the file length durable. The file's name is durable only after <see cref="IFileSystem.SyncDirectoryAsync"/>.
    /// </summary>
    ValueTask SyncAsync();

    /// <summary>Lets later writes of whole, aligned pages bypass the page cache where that is possible. No read may overlap such a write.</summary>
    internal void BypassCache()
    {
    }

    /// <summary>Asks the operating system to forget its cached pages of the file, so that the next read reaches the device. It may decline.</summary>
    internal void DropCache()
    {
    }
}
