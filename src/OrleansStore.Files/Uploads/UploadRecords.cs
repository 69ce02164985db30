using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Text;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Uploads;

/// <summary>The records of an upload and its parts. Both have the layout of a name.</summary>
/// <remarks>In the place of inline bytes, an upload has its path, and a part has its id (8 bytes, little-endian) and its durability (1).</remarks>
internal static class UploadRecords
{
    /// <summary>Returns the file that an upload will become, without its bytes. Its time is that at which the upload began.</summary>
    public static StoreFileInfo FileOf(StoreRecord upload) =>
        FileRecordLayout.Decode(upload) with { Path = Encoding.UTF8.GetString(FileRecordLayout.TailOf(upload.Value).Span) };

    public static FileUploadInfo Describe(StoreFileInfo upload) =>
        new(upload.Content.ToString(), upload.Path, upload.Modified, upload.ExpiresAt.GetValueOrDefault()) { Attributes = upload.Attributes };

    /// <summary>Returns the step that creates or renews an upload.</summary>
    public static Operation Put(StoreFileInfo upload, TimeSpan timeToLive) => Operation.Put(
        ContentKeys.Of(ContentKind.Upload, upload.Content),
        FileRecordLayout.Encode(upload, Encoding.UTF8.GetBytes(upload.Path)),
        upload.ContentType,
        Expiry.After(timeToLive));

    public static Operation Put(ContentId content, FilePartInfo part)
    {
        Span<byte> tail = stackalloc byte[sizeof(ulong) + 1];
        BinaryPrimitives.WriteUInt64LittleEndian(tail, part.Id);
        tail[^1] = (byte)part.Durability;
        var header = new StoreFileInfo { Path = string.Empty, Size = part.Size, Crc32C = part.Crc32C, Modified = part.Modified, Attributes = part.Attributes };
        return Operation.Put(ContentKeys.Part(content, part.Number), FileRecordLayout.Encode(header, tail));
    }

    /// <summary>Reads the parts of an upload in the order of their numbers.</summary>
    public static async ValueTask<ImmutableArray<FilePartInfo>> ReadPartsAsync(FileRecords records, ContentId content, CancellationToken cancellationToken)
    {
        var parts = ImmutableArray.CreateBuilder<FilePartInfo>();
        await foreach (var record in records.ScanAsync(ContentKeys.Of(ContentKind.Part, content), cancellationToken))
        {
            var header = FileRecordLayout.Decode(string.Empty, record.Value.Span, string.Empty, record.ModifyRevision);
            var tail = FileRecordLayout.TailOf(record.Value).Span;
            parts.Add(new FilePartInfo(ContentKeys.PartNumberOf(record.Key.Bytes.Span), header.Size, header.Crc32C, header.Modified)
            {
                Id = BinaryPrimitives.ReadUInt64LittleEndian(tail),
                Durability = tail[^1],
                Attributes = header.Attributes,
            });
        }

        return parts.DrainToImmutable();
    }
}
