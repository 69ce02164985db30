namespace OrleansStore.Files.Contents;

/// <summary>The bytes that a caller sends. The front limits how long a read may take; what the stream throws ends the request, and nothing changes.</summary>
/// <param name="Stream">The bytes. It is read asynchronously until it reports its end, and is not disposed of.</param>
internal sealed record FileBody(Stream Stream)
{
    /// <summary>The number of bytes that the stream must have; null if it is unknown.</summary>
    public long? Length { get; init; }

    /// <summary>The checksum that the bytes must have; null for any.</summary>
    public uint? Crc32C { get; init; }

    /// <summary>
    /// Is called once after the last byte and before the commit. It may throw, and it returns the attributes to store. An append ignores them.
    /// </summary>
    public Func<CancellationToken, ValueTask<ProtocolAttributes>>? Complete { get; init; }
}
