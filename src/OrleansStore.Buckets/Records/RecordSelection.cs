using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>All records of a range or of an owner, and what becomes of them.</summary>
/// <param name="Range">The range, unless there is an owner.</param>
/// <param name="Owner">The owner.</param>
internal sealed record RecordSelection(KeyRange Range, RecordOwner? Owner = null) : ISweepRule
{
    /// <summary>The revision at which the records of the default namespace lose their owner; null if they are removed like the others.</summary>
    public Revision? ReleasedAt { get; init; }

    public byte[]? Apply(byte[] item) => new PackedRecord(item) is var record && !Contains(record) ? item
        : ReleasedAt is { } revision && record.Namespace == NamespaceId.Default ? record.WithoutOwner(revision).Item
        : null;

    /// <summary>Returns the position from which <see cref="Read"/> continues with a record.</summary>
    public byte[] PositionOf(PackedRecord record) => Owner is null ? record.Key.ToArray() : ByOwner.Of(record.Item).ToArray();

    /// <summary>Returns the records one at a time, in the order of their events.</summary>
    public IEnumerable<PackedRecord> Read(RecordsView view, byte[]? position = null) => Owner is { } owner
        ? view.ByOwner.From(position ?? RecordTable.PrefixOf(owner)).TakeWhile(item => Contains(new PackedRecord(item)))
            .Select(item => new PackedRecord(view.ByKey.Find(ByKey.Of(item))!))
        : new RecordReader(view.ByKey).Range(position is null ? Range : new KeyRange(Range.Namespace, position, Range.End));

    private bool Contains(PackedRecord record) => Owner is null ? Range.Contains(new StoreKey(record.Namespace, record.Key)) : record.Owner == Owner;
}
