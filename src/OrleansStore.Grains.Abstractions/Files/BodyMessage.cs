namespace OrleansStore.Grains.Abstractions.Files;

/// <summary>The bytes that a caller writes. The store verifies their length and their checksum.</summary>
/// <param name="Length">The number of all bytes.</param>
/// <param name="Crc32C">The checksum of all bytes.</param>
/// <param name="Pieces">The bytes, or their beginning if <see cref="Rest"/> follows.</param>
[GenerateSerializer, Immutable, Alias("orleansstore.file-body")]
internal sealed record BodyMessage(long Length, uint Crc32C, ReadOnlyMemory<byte>[] Pieces)
{
    /// <summary>The bytes that an <see cref="IUploadGrain"/> receives later. It does not cross a process boundary.</summary>
    [field: NonSerialized]
    public IAsyncEnumerable<ReadOnlyMemory<byte>>? Rest { get; init; }
}

/// <summary>A request that carries bytes of a file.</summary>
internal interface IHasBody
{
    BodyMessage Body { get; }

    /// <summary>Returns the same request with another body.</summary>
    RouterRequest<FileOutcome> With(BodyMessage body);
}
