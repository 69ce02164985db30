namespace OrleansStore.Buckets.Records;

/// <summary>Counts of the records that belong to a bucket's files.</summary>
internal struct FileRecordCounts(int records, int names, long fileBytes, int kept)
{
    /// <summary>All records of the namespaces of files and of indexes, none of which counts as a record of a user.</summary>
    public int Records { get; private set; } = records;

    public int Names { get; private set; } = names;

    /// <summary>The sum of the file sizes in the names and old versions.</summary>
    public long FileBytes { get; private set; } = fileBytes;

    /// <summary>The block records, trash entries and leftovers, which a keeper looks after.</summary>
    public int Kept { get; private set; } = kept;

    public void CountRemovedEntries(int count) => Records -= count;

    /// <summary>Counts a record that was added or removed.</summary>
    /// <param name="record">The record.</param>
    /// <param name="change">1 or -1.</param>
    public void Count(PackedRecord record, int change)
    {
        var space = record.Namespace;
        if (space.HoldsFiles)
        {
            Records += change;
            Names += space == NamespaceId.Files ? change : 0;
            FileBytes += change * FileRecordLayout.SizeOf(record.Value.Span);
        }
        else if (space == NamespaceId.Contents)
        {
            Records += change;
            Kept += ContentKeys.KindOf(record.Key.Span) is ContentKind.Block or ContentKind.Trash or ContentKind.Leftover ? change : 0;
        }
        else if (space == NamespaceId.Indexes)
        {
            Records += change;
        }
    }
}
