using System.Buffers;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tables;
using OrleansStore.Placement.Hashing;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Splits;

/// <summary>Copies one half of a bucket's stored records into a new table, together with all stored idempotency keys and events.</summary>
/// <param name="child">The hashes that the child takes.</param>
/// <param name="isChild">Whether this is the child's half.</param>
internal sealed class TableHalf(HashRange child, bool isChild)
{
    /// <summary>The totals of the records, once the changes have been enumerated.</summary>
    public RecordTotals Totals { get; private set; }

    /// <summary>The pinned result. The caller sets it when it has written the table, and releases it.</summary>
    public TablePin? Pin { get; set; }

    /// <param name="source">The pinned tables.</param>
    /// <param name="whole">The totals of the state that has them.</param>
    public TableFlush ToTableFlush(ITableSet source, StoredTotals whole)
    {
        var bytes = whole.LiveBytes - (whole.Records.Bytes / 2);

        // A replica that is loaded again starts with the history of its snapshot, so no event may be dropped here.
        return new TableFlush(Basis: null, Enum.GetValues<TableSection>().SelectMany(section => Copy(source, section)), bytes, bytes, Floors: []);
    }

    private IEnumerable<TableChange> Copy(ITableSet source, TableSection section)
    {
        var (buffer, weight) = (new ArrayBufferWriter<byte>(), section is TableSection.Events or TableSection.Revisions ? 0 : 1);
        using var cursor = source.Seek([(byte)section]);
        while (cursor.MoveNext())
        {
            if (section > TableSection.RecordsByOwner || TryCount(section, new PackedRecord(StoredItems<ByKey>.Decode(cursor.Key, cursor.Value))))
            {
                buffer.ResetWrittenCount();
                buffer.Write(cursor.Key);
                buffer.Write(cursor.Value);
                yield return new TableChange(buffer.WrittenMemory[..cursor.Key.Length], buffer.WrittenMemory[cursor.Key.Length..], weight);
            }
        }
    }

    /// <summary>Counts a record or its entry in an index, if it belongs to this half.</summary>
    private bool TryCount(TableSection section, PackedRecord record)
    {
        var isOwn = child.Contains(record.Namespace, record.Key.Span) == isChild;
        if (isOwn && section == TableSection.Records)
        {
            var (count, expiring, owned, bytes, files) = Totals;
            files.Count(record, 1);
            Totals = new(count + 1, expiring + (record.ExpiresAt is null ? 0 : 1), owned + (record.Owner is null ? 0 : 1), bytes + record.Item.Length, files);
        }

        return isOwn;
    }
}
