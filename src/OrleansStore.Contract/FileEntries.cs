using System.Collections.ObjectModel;

namespace OrleansStore.Contract;

/// <summary>Converts between the descriptions of files and their JSON bodies. Invalid text in a body throws <see cref="MalformedJsonException"/>.</summary>
internal static class FileEntries
{
    private const string DefaultContentType = "application/octet-stream";

    public static FileEntry ToEntry(this StoreFileInfo file) => new(
        FileText.Encode(file.Path), file.Revision, file.Size, FileText.FormatChecksum(file.Crc32C),
        file.ContentType.Length > 0 ? file.ContentType : DefaultContentType, TimeOf(file.Modified), file.Metadata.Count > 0 ? file.Metadata : null,
        file.ExpiresAt is { } end ? TimeOf(end) : null, file.Lease)
    {
        Versioning = file.Versioning?.ToEntry(),
        VersionedSince = BucketMarker.FindVersionedSince(file),
    };

    public static StoreFileInfo ToInfo(this FileEntry file) => new()
    {
        Path = FileText.ParsePath(file.Path),
        Revision = file.Revision,
        Size = file.Size,
        Crc32C = FileText.ParseChecksum(file.Crc32c),
        ContentType = file.ContentType,
        Modified = TimeOf(file.Modified),
        Metadata = file.Metadata ?? ReadOnlyDictionary<string, string>.Empty,
        ExpiresAt = file.Expires is { } end ? TimeOf(end) : null,
        Lease = file.Lease,
        Versioning = file.Versioning?.ToState(file),
        Attributes = file.VersionedSince is { } since ? BucketMarker.WithVersionedSince(ProtocolAttributes.None, since) : ProtocolAttributes.None,
    };

    public static FileWriteAnswer ToAnswer(this FileWriteResult result, BucketId bucket, string requestId)
    {
        var file = result.File.ToEntry();
        return new(
            file.Path, file.Revision, file.Size, file.Crc32c, file.ContentType, file.Modified, bucket.Packed, result.Durability, requestId, file.Metadata,
            file.Expires, file.Lease);
    }

    public static UploadAnswer ToAnswer(this FileUploadInfo upload) =>
        new(upload.Id, FileText.Encode(upload.Path), TimeOf(upload.Created), TimeOf(upload.ExpiresAt));

    public static FileUploadInfo ToInfo(this UploadAnswer upload) =>
        new(upload.Upload, FileText.ParsePath(upload.Path), TimeOf(upload.Created), TimeOf(upload.Expires));

    public static PartAnswer ToAnswer(this FilePartInfo part) => new(part.Number, part.Size, FileText.FormatChecksum(part.Crc32C), TimeOf(part.Modified));

    public static FilePartInfo ToInfo(this PartAnswer part) => new(part.Number, part.Size, FileText.ParseChecksum(part.Crc32c), TimeOf(part.Modified));

    public static WallTime TimeOf(DateTimeOffset time) => new(time.ToUnixTimeMilliseconds());

    public static DateTimeOffset TimeOf(WallTime time) => DateTimeOffset.FromUnixTimeMilliseconds(time.UnixMilliseconds);
}
