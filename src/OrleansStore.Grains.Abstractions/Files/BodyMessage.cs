namespace OrleansStore.Grains.Abstractions.Files;

/// <summary>The bytes that a caller writes. The store verifies their length and their checksum.</summary>
/// <param name="Length">The number of all bytes.</param>
/// <param name="Crc32C">The checksum of all bytes.</param>
/// <param name="Unpacked">The bytes, or their beginning if <see cref="Rest"/> follows.</param>
[GenerateSerializer, Immutable, Alias("orleansstore.file-body")]
internal sealed record BodyMessage(long Length, uint Crc32C, ReadOnlyMemory<byte>[] Unpacked)
{
    /// <summary>The bytes of <c>Unpacked</c> in the form that is fast to serialize.</summary>
    [Id(0)]
    public byte[][]? Packed { get; init; }

    /// <summary>The bytes of whichever form the message has.</summary>
    public ReadOnlyMemory<byte>[] Pieces => Packed is null ? Unpacked : FileBatches.Unpack(Packed);

    /// <summary>Whether the bytes are worth packing, because they are many and go to another process. It does not cross a process boundary.</summary>
    [field: NonSerialized]
    public bool MayPack { get; init; }

    /// <summary>The bytes that an <see cref="IUploadGrain"/> receives later. It does not cross a process boundary.</summary>
    [field: NonSerialized]
    public IAsyncEnumerable<ReadOnlyMemory<byte>>? Rest { get; init; }

    /// <summary>Returns the message for a silo in another process, with a batch in place of its bytes.</summary>
    public BodyMessage Carrying(ReadOnlyMemory<byte>[] batch) =>
        MayPack ? this with { Unpacked = [], Packed = FileBatches.Pack(batch) } : this with { Unpacked = batch };
}

/// <summary>A request that carries bytes of a file.</summary>
internal interface IHasBody
{
    BodyMessage Body { get; }

    /// <summary>Returns the same request with another body.</summary>
    RouterRequest<FileOutcome> With(BodyMessage body);
}
