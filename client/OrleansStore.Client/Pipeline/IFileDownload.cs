namespace OrleansStore.Client.Pipeline;

/// <summary>The bytes of one version of a file, as one endpoint sends them. Not safe for concurrent use.</summary>
internal interface IFileDownload : IDisposable
{
    StoreFileInfo File { get; }

    /// <summary>Reads the next bytes. After an exception, the download can only be disposed of.</summary>
    /// <returns>The number of bytes; 0 at the end.</returns>
    /// <exception cref="IOException">The endpoint failed or was silent for too long. The caller may open the version again at its position.</exception>
    ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken);
}
