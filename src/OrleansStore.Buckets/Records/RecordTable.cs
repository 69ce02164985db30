using OrleansStore.Buckets.Map;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Records;

/// <summary>The records of a bucket, indexed by key, expiry and owner.</summary>
internal sealed class RecordTable
{
    private ByteTree<ByKey> _records = new();

    // Invariant: exactly the items of _records that have an expiry.
    private ByteTree<ByExpiry> _expiring = new();

    // Invariant: exactly the items of _records that have an owner.
    private OwnedRecords _owned = new();
    private SystemRecordCounts _own;
    private FileRecordCounts _files;

    /// <summary>The bytes of all packed records.</summary>
    public long Bytes { get; private set; }

    /// <summary>The counts of system records.</summary>
    public SystemRecordCounts Own => _own;

    /// <summary>The counts of the records of files.</summary>
    public FileRecordCounts Files => _files;

    /// <summary>The records that belong to leases.</summary>
    public OwnedRecords Owned => _owned;

    /// <summary>How many tree nodes were copied because a view might hold them.</summary>
    public long CopiedNodes => _records.CopiedNodes + _expiring.CopiedNodes + _owned.CopiedNodes;

    /// <summary>The earliest expiry; null if no record has one.</summary>
    public WallTime? NextExpiry => _expiring.Current.First() is { } item ? new PackedRecord(item).ExpiresAt : null;

    /// <summary>The number of records that belong neither to the store nor to files.</summary>
    public long UserRecords => _records.Count - _own.Records - _files.Records;

    public TreeView<ByKey> Current => _records.Current;

    /// <summary>A reader of the current records, valid until the next change.</summary>
    public RecordReader Reader => new(_records.Current);

    public TreeView<ByKey> View() => _records.View();

    /// <inheritdoc cref="ByteTree{TKey}.Fork"/>
    public RecordTable Fork() =>
        new() { _records = _records.Fork(), _expiring = _expiring.Fork(), _owned = _owned.Fork(), Bytes = Bytes, _own = _own, _files = _files };

    public PackedRecord? Find(ReadOnlySpan<byte> mapKey) => _records.Find(mapKey) is { } item ? new PackedRecord(item) : null;

    public void Put(PackedRecord record)
    {
        if (_records.Put(record.Item) is { } replaced)
        {
            Forget(replaced);
        }

        Bytes += record.Item.Length;
        _own.Count(record, 1);
        _files.Count(record, 1);
        _owned.Add(record);
        if (PackedRecord.HasExpiry(record.Item))
        {
            _expiring.Put(record.Item);
        }
    }

    /// <returns>Whether there was a record.</returns>
    public bool Remove(ReadOnlySpan<byte> mapKey)
    {
        if (_records.Remove(mapKey) is not { } removed)
        {
            return false;
        }

        Forget(removed);
        return true;
    }

    /// <summary>Gets the record with the earliest expiry, if it is due.</summary>
    /// <param name="now">The applied time.</param>
    /// <param name="record">The record, if the result is true.</param>
    /// <returns>False if no record's expiry is at or before <paramref name="now"/>.</returns>
    public bool TryGetDue(WallTime now, out PackedRecord record)
    {
        record = default;
        if (_expiring.Current.First() is not { } item)
        {
            return false;
        }

        record = new PackedRecord(item);
        return record.ExpiresAt <= now;
    }

    /// <summary>Returns the matching record with the earliest expiry, or null if there is none.</summary>
    public PackedRecord? FindNext(Func<PackedRecord, bool> isWanted)
    {
        var cursor = _expiring.Current.Seek([]);
        while (cursor.MoveNext())
        {
            if (isWanted(new PackedRecord(cursor.Current)))
            {
                return new PackedRecord(cursor.Current);
            }
        }

        return null;
    }

    private void Forget(byte[] item)
    {
        Bytes -= item.Length;
        _own.Count(new PackedRecord(item), -1);
        _files.Count(new PackedRecord(item), -1);
        _owned.Remove(new PackedRecord(item));
        if (PackedRecord.HasExpiry(item))
        {
            var removed = _expiring.Remove(ByExpiry.Of(item));
            Invariant.Check(ReferenceEquals(removed, item), "a record with an expiry is in the index");
        }
    }
}
