namespace OrleansStore.Storage.Files;

/// <summary>An open file whose reads block the calling thread. Safe for concurrent use.</summary>
internal interface IBlockingFile : IDisposable
{
    long GetLength();

    /// <summary>Returns the number of bytes read. It is less than the buffer length only at the end of the file.</summary>
    int Read(long offset, Span<byte> buffer);

    /// <inheritdoc cref="IFile.DropCache"/>
    void DropCache()
    {
    }
}
