using OrleansStore.Files.Records;

namespace OrleansStore.Backup.Cuts;

/// <summary>Finds the layouts and blocks of one bucket that no file of a backup can need. Does no IO.</summary>
/// <remarks>
/// It uses only the records of that bucket, so the result stays valid for as long as the bucket does not change. The blocks of a file that was moved and then
/// deleted are therefore not found, because its trash entry is in another bucket.
/// </remarks>
/// <param name="maxEntries">How many contents and parts it remembers. Blocks that it cannot decide count as used, and a restore ignores them.</param>
internal sealed class UnusedBlocks(int maxEntries)
{
    /// <summary>All records of <see cref="NamespaceId.Contents"/> that <see cref="Observe"/> uses follow this key.</summary>
    public static readonly StoreKey Start = new(NamespaceId.Contents, new[] { (byte)ContentKind.Layout });

    private readonly HashSet<ContentId> _unnamed = [];
    private readonly HashSet<(ContentId Content, ulong Part)> _chosenParts = [];
    private bool _hasAllLayouts = true;

    /// <summary>Takes a name, or a record of <see cref="NamespaceId.Contents"/>.</summary>
    public void Observe(StoreRecord record)
    {
        var key = record.Key.Bytes.Span;
        if (_unnamed.Count + _chosenParts.Count >= maxEntries)
        {
            _hasAllLayouts &= record.Key.Namespace == NamespaceId.Files || ContentKeys.KindOf(key) != ContentKind.Layout;
        }
        else if (record.Key.Namespace == NamespaceId.Files)
        {
            if (record.Owner is not null)
            {
                _unnamed.Add(FileRecordLayout.ContentOf(record.Value.Span));
            }
        }
        else if (ContentKeys.KindOf(key) is ContentKind.Trash or ContentKind.Upload)
        {
            _unnamed.Add(ContentKeys.ContentOf(key));
        }
        else if (ContentKeys.KindOf(key) == ContentKind.Layout)
        {
            var content = ContentKeys.ContentOf(key);
            _chosenParts.UnionWith(PartLayout.Decode(record.Value.Span).Parts.Select(part => (content, part.Id)));
        }
    }

    /// <summary>Whether the key of a layout or block is unused.</summary>
    public bool Contains(ReadOnlySpan<byte> key)
    {
        var content = ContentKeys.ContentOf(key);

        // Part 0 is in no layout. It holds the blocks of plain puts and of appends.
        return _unnamed.Contains(content)
            || (_hasAllLayouts && ContentKeys.KindOf(key) == ContentKind.Block
                && ContentKeys.PlaceOf(key).Part is not 0 and var part && !_chosenParts.Contains((content, part)));
    }
}
