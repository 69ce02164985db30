using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Files.Records;

namespace OrleansStore.Files.Keeping.Checks;

/// <summary>A name, an upload or a trash entry, as a check has read it.</summary>
/// <param name="Key">The key of its record.</param>
/// <param name="Revision">The revision of its record.</param>
/// <param name="Content">The content that it owns; <see cref="ContentId.None"/> for an inline file.</param>
/// <param name="Size">The number of bytes that its blocks must cover; null for an upload, and for a content that can no longer be read.</param>
/// <param name="HasLayout">Whether a layout lists its parts.</param>
internal readonly record struct ContentOwner(StoreKey Key, Revision Revision, ContentId Content, long? Size, bool HasLayout)
{
    public bool IsName => Key.Namespace.HoldsFiles;

    public bool IsUpload => !IsName && ContentKeys.KindOf(Key.Bytes.Span) == ContentKind.Upload;

    /// <summary>The revision of an old version; null for any other owner.</summary>
    public Revision? OldVersion => Key.Namespace == NamespaceId.Versions ? VersionKeys.IdOf(Key.Bytes.Span).Revision : null;

    public string Kind => IsName ? "file" : IsUpload ? "upload" : "trash";
}

/// <summary>Reads the owners of contents.</summary>
internal static class ContentOwners
{
    /// <summary>Lists the uploads, the names, the old versions and the trash entries. A content usually passes through them in this order.</summary>
    public static async IAsyncEnumerable<ContentOwner> ListOwnersAsync(this FileRecords records, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ScanRequest[] scans =
        [
            new(NamespaceId.Contents, new[] { (byte)ContentKind.Upload }, limit: ScanRequest.MaxLimit),
            new(NamespaceId.Files, limit: ScanRequest.MaxLimit),
            new(NamespaceId.Versions, limit: ScanRequest.MaxLimit),
            new(NamespaceId.Contents, new[] { (byte)ContentKind.Trash }, limit: ScanRequest.MaxLimit),
        ];
        foreach (var scan in scans)
        {
            await foreach (var record in records.ScanAsync(scan, cancellationToken).Where(static each => !IsNameOrMarker(each)))
            {
                yield return OwnerOf(record);
            }
        }
    }

    /// <summary>Returns the path of an owner's record; null for the trash entry of an upload.</summary>
    public static string? PathOf(StoreRecord owner)
    {
        var path = owner.Key.Namespace.HoldsFiles ? VersionKeys.PathOf(owner.Key.Bytes)
            : ContentKeys.KindOf(owner.Key.Bytes.Span) == ContentKind.Upload ? FileRecordLayout.TailOf(owner.Value)
            : TrashEntry.Decode(owner.Value).Path;
        return path.IsEmpty ? null : Encoding.UTF8.GetString(path.Span);
    }

    // The list of versions repeats the names, and a delete marker owns nothing.
    private static bool IsNameOrMarker(StoreRecord record) =>
        record.Key.Namespace == NamespaceId.Versions && FileRecordLayout.StampOf(record.Value.Span) is { IsLatest: true } or { Number.IsMarker: true };

    private static ContentOwner OwnerOf(StoreRecord record)
    {
        var isName = record.Key.Namespace.HoldsFiles;
        var file = isName ? FileRecordLayout.Decode(record)
            : ContentKeys.KindOf(record.Key.Bytes.Span) == ContentKind.Trash && TrashEntry.Decode(record.Value) is { WasUpload: false, IsDropping: false } entry
                ? entry.ToFile()
                : null;

        // The key is copied, because it may be a slice of a whole page.
        var key = new StoreKey(record.Key.Namespace, record.Key.Bytes.ToArray());
        return new ContentOwner(key, record.ModifyRevision, file?.Content ?? ContentKeys.ContentOf(key.Bytes.Span), file?.Size, file?.HasLayout ?? false);
    }
}
