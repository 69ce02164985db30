using System.Buffers.Binary;
using OrleansStore.Buckets.Tables;
using OrleansStore.Diagnostics;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>The records of a bucket, indexed by key, expiry and owner.</summary>
internal sealed class RecordTable
{
    private readonly LayeredTree<ByKey> _records;

    // Invariant: exactly the items of _records that have an expiry.
    private readonly LayeredTree<ByExpiry> _expiring;

    // Invariant: exactly the items of _records that have an owner.
    private readonly LayeredTree<ByOwner> _owned;
    private SystemRecordCounts _own;
    private FileRecordCounts _files;

    public RecordTable() => (_records, _expiring, _owned) = (new(), new(), new());

    private RecordTable(RecordTable other)
    {
        (_records, _expiring, _owned) = (other._records.Fork(), other._expiring.Fork(), other._owned.Fork());
        (Bytes, _own, _files) = (other.Bytes, other._own, other._files);
    }

    /// <summary>The bytes of all packed records.</summary>
    public long Bytes { get; private set; }

    /// <summary>The counts of system records.</summary>
    public SystemRecordCounts Own => _own;

    /// <summary>The counts of the records of files.</summary>
    public FileRecordCounts Files => _files;

    public RecordTotals Totals => new(_records.Count - _own.Records, _expiring.Count - _own.Expiring, _owned.Count - _own.Owned, Bytes - _own.Bytes, _files);

    /// <inheritdoc cref="LayeredTree{TKey}.FlushableBytes"/>
    public long FlushableBytes => _records.FlushableBytes + _expiring.FlushableBytes + _owned.FlushableBytes;

    /// <summary>How many tree nodes were copied because a view might hold them.</summary>
    public long CopiedNodes => _records.CopiedNodes + _expiring.CopiedNodes + _owned.CopiedNodes;

    /// <summary>The earliest expiry; null if no record has one.</summary>
    public WallTime? NextExpiry => _expiring.First() is { } item ? new PackedRecord(item).ExpiresAt : null;

    /// <summary>The number of records that belong neither to the store nor to files or indexes.</summary>
    public long UserRecords => _records.Count - _own.Records - _files.Records;

    /// <summary>A reader of the current records, valid until the next change.</summary>
    public RecordReader Reader => new(_records.Current);

    public bool HasSweeps => _records.Stored is { Sweeps.IsEmpty: false };

    /// <summary>Returns a reader that later changes do not affect.</summary>
    public RecordReader FreezeReader() => new(_records.View());

    public RecordsView View() => new(_records.View(), _expiring.View(), _owned.View());

    /// <inheritdoc cref="LayeredTree{TKey}.Fork"/>
    public RecordTable Fork() => new(this);

    public PackedRecord? Find(ReadOnlySpan<byte> mapKey) => _records.Current.Find(mapKey) is { } item ? new PackedRecord(item) : null;

    /// <summary>Finds the record that a put replaces. It is not valid if there is none.</summary>
    /// <param name="key">The key.</param>
    /// <param name="takesHead">Whether a <see cref="RecordHead"/> is enough.</param>
    /// <param name="source">As for <see cref="SourceOf"/>.</param>
    public PackedRecord FindReplaced(StoreKey key, bool takesHead, out StoredItems<ByKey>? source)
    {
        Span<byte> mapKey = stackalloc byte[PackedRecord.NamespaceBytes + key.Bytes.Length];
        PackedRecord.WriteMapKey(mapKey, key.Namespace, key.Bytes.Span);
        var (records, stored) = (_records.Current, key.Namespace == NamespaceId.System ? null : _records.Stored);
        if (records.FindResident(mapKey) is { } resident)
        {
            source = null;
            return new PackedRecord(resident);
        }

        var item = stored is null ? null : records.FindStored(mapKey, takesHead ? RecordHead.Decode : null);
        source = item is null ? null : stored;
        return item is null ? default : new PackedRecord(item);
    }

    /// <summary>Returns the stored items from which a present record can be read again, or null if it is in memory.</summary>
    public StoredItems<ByKey>? SourceOf(PackedRecord record) =>
        _records.Stored is { } stored && record.IsValid && _records.Current.Resident.Find(ByKey.Of(record.Item)) is null ? stored : null;

    /// <inheritdoc cref="LayeredTree{TKey}.Add(Sweep{TKey})"/>
    public void Add(RecordSweep sweep)
    {
        _records.Add(sweep.ByKey);
        _expiring.Add(sweep.ByExpiry);
        _owned.Add(sweep.ByOwner);
        Bytes -= sweep.FreedBytes;
    }

    /// <inheritdoc cref="LayeredTree{TKey}.Add(Sweep{TKey})"/>
    public void Add(IndexSweep sweep)
    {
        _records.Add(sweep.ByKey);
        _files.CountRemovedEntries(sweep.ByKey.Removed);
        Bytes -= sweep.FreedBytes;
    }

    /// <summary>Repeats the sweeps of a state on a part of its tables. Call this after removing the hidden keys, and before any put.</summary>
    public void RepeatSweeps(LayeredView<ByKey> source)
    {
        foreach (var rule in source.Sweeps.Select(static each => each.Rule))
        {
            if (rule is RecordSelection selection)
            {
                Repeat(selection);
            }
            else
            {
                RepeatOnEntries(rule);
            }
        }
    }

    /// <param name="record">The record.</param>
    /// <param name="stored">The record of its key or the head of it, if the caller knows that it is only in tables. That saves a lookup.</param>
    public void Put(PackedRecord record, PackedRecord stored = default)
    {
        if (stored.IsValid)
        {
            _records.ReplaceStored(record.Item);
            Forget(stored.Item);
        }
        else if (_records.Put(record.Item) is { } replaced)
        {
            Forget(replaced);
        }

        Bytes += record.Item.Length + VersionStub.MissingBytesOf(record);
        _own.Count(record, 1);
        _files.Count(record, 1);
        if (record.Owner is not null)
        {
            _owned.Add(record.Item);
        }

        if (PackedRecord.HasExpiry(record.Item))
        {
            _expiring.Add(record.Item);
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
        record = NextExpiry <= now ? Complete(new PackedRecord(_expiring.First()!)) : default;
        return record.IsValid;
    }

    /// <summary>Returns the matching record with the earliest expiry, or null if there is none. Use <see cref="Complete"/> to read beyond its key.</summary>
    public PackedRecord? FindNext(Func<PackedRecord, bool> isWanted) => ListByExpiry().FirstOrDefault(isWanted) is { IsValid: true } record ? record : null;

    /// <summary>Returns the records that expire, earliest first; valid until the next change. Use <see cref="Complete"/> to read beyond their keys.</summary>
    public IEnumerable<PackedRecord> ListByExpiry()
    {
        // The first one is kept in memory, and is often enough.
        if (_expiring.First() is { } first)
        {
            yield return new PackedRecord(first);
            foreach (var item in _expiring.Current.From(ByExpiry.Of(first).ToArray()).Skip(1))
            {
                yield return new PackedRecord(item);
            }
        }
    }

    /// <summary>The records of a lease or intent; valid until the next change. Use <see cref="Complete"/> to read beyond their keys.</summary>
    public IEnumerable<PackedRecord> OwnedBy(RecordOwner owner) =>
        _owned.Current.From(PrefixOf(owner)).Select(static item => new PackedRecord(item)).TakeWhile(record => record.Owner == owner);

    public int CountOwnedBy(RecordOwner owner)
    {
        var keys = KeyRange.Of(NamespaceId.Default, PrefixOf(owner));
        return _owned.Current.CountIn(keys.Start.ToArray(), keys.End.ToArray());
    }

    /// <summary>Returns the whole record for an entry of an index, which may end after its key.</summary>
    public PackedRecord Complete(PackedRecord indexed)
    {
        var record = Find(ByKey.Of(indexed.Item));
        Invariant.Check(record is not null, "an indexed record exists");
        return record.Value;
    }

    /// <inheritdoc cref="LayeredTree{TKey}.Attach"/>
    public void Attach(ITableSet tables, RecordTotals stored)
    {
        _records.Attach(tables, stored.Count);
        _expiring.Attach(tables, stored.Expiring);
        _owned.Attach(tables, stored.Owned);
        (Bytes, _files) = (Bytes + stored.Bytes, stored.Files);
    }

    /// <inheritdoc cref="LayeredTree{TKey}.Use"/>
    public void Use(ITableSet tables)
    {
        _records.Use(tables);
        _expiring.Use(tables);
        _owned.Use(tables);
    }

    /// <inheritdoc cref="LayeredTree{TKey}.Rebase"/>
    public void Rebase(RecordsView flushed, ITableSet tables)
    {
        _records.Rebase(flushed.ByKey, tables);
        _expiring.Rebase(flushed.ByExpiry, tables);
        _owned.Rebase(flushed.ByOwner, tables);
    }

    /// <summary>Returns the common start of the keys of an owner in its index.</summary>
    public static byte[] PrefixOf(RecordOwner owner)
    {
        var prefix = new byte[PackedRecord.OwnerBytes];
        prefix[0] = (byte)owner.Kind;
        BinaryPrimitives.WriteUInt128LittleEndian(prefix.AsSpan(1), owner.Id);
        return prefix;
    }

    private void Repeat(RecordSelection selection)
    {
        var sweep = new RecordSweep(selection);
        foreach (var record in selection.Read(View()))
        {
            sweep.Count(record);
        }

        Add(sweep);
    }

    private void RepeatOnEntries(ISweepRule rule)
    {
        var sweep = new IndexSweep(rule);
        foreach (var entry in Reader.Range(new KeyRange(NamespaceId.Indexes)).Where(each => rule.Apply(each.Item) is null))
        {
            sweep.Count(entry);
        }

        Add(sweep);
    }

    private void Forget(byte[] item)
    {
        var record = new PackedRecord(item);
        Bytes -= RecordHead.LengthOf(record) + VersionStub.MissingBytesOf(record);
        _own.Count(record, -1);
        _files.Count(record, -1);
        if (record.Owner is not null)
        {
            _owned.RemoveExisting(ByOwner.Of(item));
        }

        if (PackedRecord.HasExpiry(item))
        {
            _expiring.RemoveExisting(ByExpiry.Of(item));
        }
    }
}
