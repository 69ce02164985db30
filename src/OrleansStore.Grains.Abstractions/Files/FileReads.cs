namespace OrleansStore.Grains.Abstractions.Files;

/// <summary>Reads the description of a file and, if the request has an offset, its bytes from there on.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.read-file")]
internal sealed record ReadFile(string Path, long? Offset, Revision? Version, ReadTerms Terms) : RouterRequest<FileContent>
{
    /// <summary>Whether the caller can take <see cref="FileContent.Rest"/>. It does not cross a process boundary.</summary>
    [field: NonSerialized]
    public bool KeepsOpen { get; init; }

    /// <summary>Whether the caller knows <see cref="FileContent.Packed"/>.</summary>
    [Id(0)]
    public bool AcceptsPacked { get; init; }
}

/// <summary>A file, or none, with some of its bytes.</summary>
/// <param name="File">The file; null if there is none.</param>
/// <param name="Unpacked">All requested bytes if they fit in one batch and the file is not kept open; otherwise none.</param>
[GenerateSerializer, Immutable, Alias("orleansstore.file-content")]
internal sealed record FileContent(FileMessage? File, ReadOnlyMemory<byte>[] Unpacked)
{
    /// <summary>The bytes of <c>Unpacked</c> in the form that is fast to serialize.</summary>
    [Id(0)]
    public byte[][]? Packed { get; init; }

    /// <summary>The bytes of whichever form the message has.</summary>
    public ReadOnlyMemory<byte>[] Pieces => Packed is null ? Unpacked : FileBatches.Unpack(Packed);

    /// <summary>The bytes of a file that is kept open. The receiver disposes of it. A piece is valid until the enumeration continues.</summary>
    [field: NonSerialized]
    public IAsyncEnumerator<ReadOnlyMemory<byte>>? Rest { get; init; }

    /// <summary>Returns the message with a batch in the form that a request accepts.</summary>
    public FileContent Carrying(ReadOnlyMemory<byte>[] batch, ReadFile request) =>
        request.AcceptsPacked ? this with { Packed = FileBatches.Pack(batch) } : this with { Unpacked = batch };
}

/// <summary>Lists a page of files. The position of the first page is empty.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.list-files")]
internal sealed record ListFiles(string PathPrefix, string Delimiter, string After, int Limit, bool IsDeleted, ReadTerms Terms) : RouterRequest<FileListPage>
{
    [Id(0)]
    public bool HasVersions { get; init; }
}

/// <summary>A <see cref="FilePage"/> in a message.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.file-page")]
internal sealed record FileListPage(FileMessage[] Items, string[] Prefixes, string? Next);
