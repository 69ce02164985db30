using System.Text.Json.Serialization;

namespace OrleansStore.Contract;

// A path is percent-encoded in JSON, as a key is. A checksum is 8 hexadecimal digits. FileText converts both.

/// <summary>One version of a file.</summary>
/// <param name="Path">Its path, percent-encoded.</param>
/// <param name="Revision">The revision of its last change, which is its entity tag.</param>
/// <param name="Size">Its length in bytes.</param>
/// <param name="Crc32c">The CRC-32C of its bytes, as 8 hexadecimal digits.</param>
/// <param name="ContentType">Its content type.</param>
/// <param name="Modified">When it was last written.</param>
/// <param name="Metadata">Its metadata, as plain text. It is omitted if there is none.</param>
/// <param name="Expires">When it expires.</param>
/// <param name="Lease">The lease that it is attached to.</param>
internal record FileEntry(
    string Path, Revision Revision, long Size, string Crc32c, string ContentType, WallTime Modified, IReadOnlyDictionary<string, string>? Metadata = null,
    WallTime? Expires = null, LeaseId? Lease = null)
{
    /// <summary>The state of this version. A list of versions has it, and so has the info of a file whose directory keeps versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public VersioningEntry? Versioning { get; init; }

    /// <summary>For a top-level directory, the time at which it began to keep versions, if that is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WallTime? VersionedSince { get; init; }

    /// <summary>The same number as <c>revision</c>. Pass it as the parameter <c>version</c> to read exactly these bytes.</summary>
    public Revision Version => Revision;

    /// <summary><c>path</c> as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PathText => PlainText.OfPath(Path);
}

/// <summary>The result of a write of a file: the new version, and how it was stored.</summary>
/// <param name="Path">Its path, percent-encoded.</param>
/// <param name="Revision">The revision of the write.</param>
/// <param name="Size">The length of the whole file in bytes.</param>
/// <param name="Crc32c">The CRC-32C of the whole file.</param>
/// <param name="ContentType">Its content type.</param>
/// <param name="Modified">When it was last written.</param>
/// <param name="Bucket">The bucket of the path.</param>
/// <param name="Durability">The least number of durable copies of the name and of any block that the request wrote.</param>
/// <param name="RequestId">The id of the request.</param>
/// <param name="Metadata">Its metadata.</param>
/// <param name="Expires">When it expires.</param>
/// <param name="Lease">The lease that it is attached to.</param>
internal sealed record FileWriteAnswer(
    string Path, Revision Revision, long Size, string Crc32c, string ContentType, WallTime Modified, [property: JsonPropertyOrder(1)] ulong Bucket,
    [property: JsonPropertyOrder(1)] int Durability, [property: JsonPropertyOrder(1)] string RequestId, IReadOnlyDictionary<string, string>? Metadata = null,
    WallTime? Expires = null, LeaseId? Lease = null) : FileEntry(Path, Revision, Size, Crc32c, ContentType, Modified, Metadata, Expires, Lease);

/// <summary>A change of one file in a watch.</summary>
/// <param name="Type"><c>put</c>, <c>delete</c> or <c>expire</c>.</param>
/// <param name="Path">The path, percent-encoded.</param>
/// <param name="Revision">The revision of the change.</param>
/// <param name="File">For a put: the new version.</param>
/// <param name="Previous">With <c>previous=true</c>: the version before the change, if there was one.</param>
internal sealed record FileChangeEntry(string Type, string Path, Revision Revision, FileEntry? File = null, FileEntry? Previous = null)
{
    /// <summary><c>path</c> as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PathText => PlainText.OfPath(Path);
}

/// <summary>One page of a list of files.</summary>
/// <param name="Items">The files, in the byte order of their paths.</param>
/// <param name="Prefixes">With <c>delimiter</c>: the directories, percent-encoded and in byte order. Each ends with the delimiter.</param>
/// <param name="Next">The cursor of the next page, or null on the last page.</param>
internal sealed record FileListAnswer(IReadOnlyList<FileEntry> Items, IReadOnlyList<string> Prefixes, string? Next)
{
    /// <summary><c>prefixes</c> as plain text, if any of them differs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? PrefixTexts =>
        Prefixes.Any(static each => each.Contains('%')) ? [.. Prefixes.Select(static each => PlainText.OfPath(each) ?? each)] : null;
}

/// <summary>One page of the blocks of a file.</summary>
/// <param name="File">The file.</param>
/// <param name="Blocks">Its blocks, in order. A file whose bytes are stored with its name has none.</param>
/// <param name="Next">The cursor of the next page, or null on the last page. Send it together with the <c>version</c> of the file.</param>
internal sealed record FileBlocksAnswer(FileEntry File, IReadOnlyList<BlockEntry> Blocks, string? Next);

/// <summary>A block of a file.</summary>
/// <param name="Offset">The position of its first byte in the file.</param>
/// <param name="Size">Its length in bytes, before compression.</param>
/// <param name="Copies">Its copies.</param>
internal sealed record BlockEntry(long Offset, int Size, IReadOnlyList<BlockCopyEntry> Copies);

/// <summary>A copy of a block.</summary>
/// <param name="Disk">The id of its disk.</param>
/// <param name="Datacenter">The datacenter of that disk, if it is known.</param>
/// <param name="Damaged">Whether the copy failed a check and waits for repair.</param>
internal sealed record BlockCopyEntry(string Disk, string? Datacenter = null, bool Damaged = false);

/// <summary>Begins an upload in parts.</summary>
/// <param name="Path">The path that the file gets, percent-encoded.</param>
/// <param name="ContentType">Its content type.</param>
/// <param name="Metadata">Its metadata, as plain text.</param>
internal sealed record UploadBody(string Path, string? ContentType = null, IReadOnlyDictionary<string, string>? Metadata = null);

/// <summary>An upload that is not committed yet.</summary>
/// <param name="Upload">Its id.</param>
/// <param name="Path">The path that the file gets, percent-encoded.</param>
/// <param name="Created">When it began.</param>
/// <param name="Expires">When it is aborted unless another part arrives.</param>
/// <param name="Parts">In the response for one upload: its parts, in the order of their numbers.</param>
internal sealed record UploadAnswer(string Upload, string Path, WallTime Created, WallTime Expires, IReadOnlyList<PartAnswer>? Parts = null)
{
    /// <summary><c>path</c> as plain text, if that differs and is valid UTF-8. Pass it to a client that encodes its parameters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PathText => PlainText.OfPath(Path);
}

/// <summary>A stored part of an upload.</summary>
/// <param name="Number">Its number, from 1 to 10,000.</param>
/// <param name="Size">Its length in bytes.</param>
/// <param name="Crc32c">The CRC-32C of its bytes, as 8 hexadecimal digits.</param>
/// <param name="Modified">When it arrived.</param>
internal sealed record PartAnswer(int Number, long Size, string Crc32c, WallTime Modified);

/// <summary>Chooses the parts that make up the file.</summary>
/// <param name="Parts">The parts, in rising order of their numbers. The default is all parts.</param>
internal sealed record CommitUploadBody(IReadOnlyList<PartBody>? Parts = null);

/// <summary>A part that a commit chooses.</summary>
/// <param name="Number">Its number.</param>
/// <param name="Crc32c">The checksum that it must have.</param>
internal sealed record PartBody(int Number, string? Crc32c = null);
