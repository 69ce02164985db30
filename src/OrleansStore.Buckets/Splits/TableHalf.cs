using System.Buffers;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tables;
using OrleansStore.Placement.Hashing;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Splits;

/// <summary>Copies one half of a bucket's stored records and idempotency keys, and its share of the events, into a new table.</summary>
/// <param name="child">The hashes that the child takes.</param>
/// <param name="history">The events of this half.</param>
internal sealed class TableHalf(HashRange child, HistoryShare history)
{
    private const int TypicalRemovalBytes = 64;

    /// <summary>The totals of the records, once the changes have been enumerated.</summary>
    public RecordTotals Totals { get; private set; }

    public int KeyCount { get; private set; }

    public long KeyBytes { get; private set; }

    /// <summary>The pinned result. The caller sets it when it has written the table, and releases it.</summary>
    public TablePin? Pin { get; set; }

    /// <param name="source">The pinned tables.</param>
    /// <param name="whole">The totals of the state that has them.</param>
    /// <param name="featureLevel">Its feature level. Values that are separated must stay so, because unflushed events may refer to them.</param>
    public TableFlush ToTableFlush(ITableSet source, StoredTotals whole, ushort featureLevel)
    {
        var bytes = whole.LiveBytes - (whole.Records.Bytes / 2);
        var events = HistoryEntries.ReadEvents(source, whole.Compacted.Next, needsValues: history.Contains).Where(history.Contains);
        var heads = HistoryEntries.ReadEvents(source, whole.Compacted.Next, needsValues: HistoryView.NoValues).Where(history.Contains);
        var changes = Enum.GetValues<TableSection>().Where(static section => section < TableSection.Events).SelectMany(section => Copy(source, section))
            .Concat(HistoryEntries.ListChanges(events, HistoryEntries.Summarize(heads), begun: default, new ArrayBufferWriter<byte>()));
        return new TableFlush(Basis: null, changes, bytes, bytes, Floors: [])
        {
            FindParts = featureLevel >= FeatureLevels.SeparatedValues ? RecordParts.FinderFor(whole.Compacted) : null,
        };
    }

    /// <summary>Returns a flush on top of the source that removes the other half's records and keys. It needs little space, but keeps all events.</summary>
    /// <inheritdoc cref="ToTableFlush"/>
    public TableFlush ToRemovals(ITableSet source, StoredTotals whole)
    {
        var changes = Enum.GetValues<TableSection>().Where(static section => section < TableSection.Events)
            .SelectMany(section => RemoveOthers(source, section));
        var bytes = TypicalRemovalBytes * ((long)whole.Records.Count + whole.Records.Expiring + whole.Records.Owned + (2L * whole.Keys)) / 2;
        return new TableFlush(source, changes, bytes, whole.LiveBytes - (whole.Records.Bytes / 2), HistoryEntries.FloorsOf(whole.Compacted));
    }

    private IEnumerable<TableChange> RemoveOthers(ITableSet source, TableSection section)
    {
        using var cursor = source.Seek([(byte)section]);
        while (cursor.MoveNext())
        {
            if (!TryCount(section, cursor))
            {
                yield return new TableChange(cursor.Key.ToArray(), Value: default, Weight: -1);
            }
        }
    }

    private IEnumerable<TableChange> Copy(ITableSet source, TableSection section)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var cursor = source.Seek([(byte)section]);
        while (cursor.MoveNext())
        {
            if (TryCount(section, cursor))
            {
                buffer.ResetWrittenCount();
                buffer.Write(cursor.Key);
                buffer.Write(cursor.Value);
                yield return new TableChange(buffer.WrittenMemory[..cursor.Key.Length], buffer.WrittenMemory[cursor.Key.Length..], Weight: 1);
            }
        }
    }

    private bool TryCount(TableSection section, ITableCursor cursor)
    {
        // The counts need the values only of the store's own records.
        var head = cursor.TryGetOutline(out var outline) ? new PackedRecord(RecordHead.Decode(cursor.Key, outline)) : default;
        if (head.IsValid && head.Namespace == NamespaceId.Default)
        {
            return TryCount(section, head);
        }

        var item = StoredItems<ByKey>.Decode(cursor.Key, cursor.Value);
        return section <= TableSection.RecordsByOwner ? TryCount(section, new PackedRecord(item)) : TryCount(section, new KeyItem(item));
    }

    private bool TryCount(TableSection section, KeyItem key)
    {
        var isOwn = key.Slots.Overlaps(SlotSet.Of(history.Hashes));
        if (isOwn && section == TableSection.IdempotencyKeys)
        {
            (KeyCount, KeyBytes) = (KeyCount + 1, KeyBytes + key.Bytes.Length);
        }

        return isOwn;
    }

    /// <summary>Counts a record or its entry in an index, if it belongs to this half.</summary>
    private bool TryCount(TableSection section, PackedRecord record)
    {
        var isOwn = child.Contains(record.Namespace, record.Key.Span) == (history.Hashes == child) || IndexKeys.IsInEveryBucket(record.Namespace, record.Key);
        if (isOwn && section == TableSection.Records)
        {
            var (count, expiring, owned, bytes, files) = Totals;
            files.Count(record, 1);
            bytes += RecordHead.LengthOf(record);
            Totals = new(count + 1, expiring + (record.ExpiresAt is null ? 0 : 1), owned + (record.Owner is null ? 0 : 1), bytes, files);
        }

        return isOwn;
    }
}
