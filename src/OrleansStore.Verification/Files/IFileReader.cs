namespace OrleansStore.Verification.Files;

/// <summary>One open version of a file.</summary>
internal interface IFileReader : IAsyncDisposable
{
    StoreFileInfo Info { get; }

    /// <summary>Reads a range within the file. The result is shorter or longer only if the store is wrong.</summary>
    /// <exception cref="StoreException">The range cannot be read.</exception>
    Task<byte[]> ReadAsync(long offset, int count);
}
