using OrleansStore.Archive.Chunks;
using OrleansStore.Files.Records;

namespace OrleansStore.Backup.Restores;

/// <summary>Joins the names of one keyspace with their layouts and blocks, which lie in another bucket if the file was ever moved.</summary>
/// <remarks>It needs less memory than the same records need in the store.</remarks>
internal sealed class FileIndex
{
    private readonly List<StoreRecord> _names = [];
    private readonly Dictionary<ContentId, byte[]> _layouts = [];
    private readonly Dictionary<(ContentId Content, ulong Part, long Start), BlobReference> _blocks = [];

    /// <summary>The names of the files that have blocks.</summary>
    public IEnumerable<StoreRecord> Names => _names.OrderBy(static name => name.Key);

    /// <summary>Whether a record describes a file that has blocks, and so is not loaded like other records.</summary>
    public static bool Takes(StoreRecord record) => record.Key.Namespace == NamespaceId.Contents
        || (record.Key.Namespace == NamespaceId.Files && FileRecordLayout.ContentOf(record.Value.Span) != ContentId.None);

    /// <summary>Adds a record for which <see cref="Takes"/> holds. It copies the bytes, so that the chunk can be freed.</summary>
    public void Add(StoreRecord record, BlobReference? blob)
    {
        var key = record.Key.Bytes.Span;
        if (record.Key.Namespace == NamespaceId.Files)
        {
            _names.Add(record with { Key = new StoreKey(NamespaceId.Files, key.ToArray()), Value = record.Value.ToArray() });
        }
        else if (ContentKeys.KindOf(key) == ContentKind.Layout)
        {
            _layouts[ContentKeys.ContentOf(key)] = record.Value.ToArray();
        }
        else if (ContentKeys.KindOf(key) == ContentKind.Block && blob is { Bytes: > 0 })
        {
            var (part, end) = ContentKeys.PlaceOf(key);
            _blocks[(ContentKeys.ContentOf(key), part, end - blob.Bytes)] = blob;
        }
    }

    /// <summary>Finds the bytes of a name. Returns null if its layout or one of its blocks is missing.</summary>
    /// <exception cref="InvalidDataException">The name or the layout is malformed.</exception>
    public BackupFile? Find(StoreRecord name)
    {
        var file = FileRecordLayout.Decode(name);
        var layout = file.HasLayout && _layouts.TryGetValue(file.Content, out var value) ? PartLayout.Decode(value) : null;
        if (file.HasLayout && layout is null)
        {
            return null;
        }

        List<BlobReference> blobs = [];
        foreach (var (part, size) in (layout ?? PartLayout.Empty).Parts.Add((0, file.Size - (layout?.Size ?? 0))))
        {
            for (var start = 0L; start != size; start += blobs[^1].Bytes)
            {
                if (start > size || !_blocks.TryGetValue((file.Content, part, start), out var blob))
                {
                    return null;
                }

                blobs.Add(blob);
            }
        }

        return new BackupFile(name, layout, blobs);
    }
}
