using System.Buffers.Binary;
using System.Collections.Immutable;
using OrleansStore.Buckets.Map;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Records;

/// <summary>The records that belong to leases and intents, by owner.</summary>
internal sealed class OwnedRecords
{
    private readonly ByteTree<ByOwner> _records = new();

    // Immutable, so that a fork costs nothing however many owners there are.
    private ImmutableDictionary<RecordOwner, int> _counts = ImmutableDictionary<RecordOwner, int>.Empty;

    public OwnedRecords()
    {
    }

    private OwnedRecords(OwnedRecords other) => (_counts, _records) = (other._counts, other._records.Fork());

    public long CopiedNodes => _records.CopiedNodes;

    public OwnedRecords Fork() => new(this);

    public int CountOf(RecordOwner owner) => _counts.TryGetValue(owner, out var count) ? count : 0;

    /// <summary>The records of an owner; valid until the next change.</summary>
    public IEnumerable<PackedRecord> Of(RecordOwner owner)
    {
        var start = new byte[PackedRecord.OwnerBytes];
        start[0] = (byte)owner.Kind;
        BinaryPrimitives.WriteUInt128LittleEndian(start.AsSpan(1), owner.Id);
        var cursor = _records.Current.Seek(start);
        while (cursor.MoveNext() && ByOwner.Of(cursor.Current).StartsWith(start))
        {
            yield return new PackedRecord(cursor.Current);
        }
    }

    public void Add(PackedRecord record)
    {
        if (record.Owner is { } owner)
        {
            _records.Put(record.Item);
            _counts = _counts.SetItem(owner, CountOf(owner) + 1);
        }
    }

    public void Remove(PackedRecord record)
    {
        if (record.Owner is not { } owner)
        {
            return;
        }

        var removed = _records.Remove(ByOwner.Of(record.Item));
        Invariant.Check(ReferenceEquals(removed, record.Item), "a record with an owner is in the index");
        _counts = _counts[owner] is > 1 and var count ? _counts.SetItem(owner, count - 1) : _counts.Remove(owner);
    }
}
