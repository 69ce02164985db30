using OrleansStore.Buckets.Map;
using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>
/// Reads records in key order. A reader of a view stays valid and can be used on any thread. A reader of a live state is valid until the next command.
/// </summary>
public readonly struct RecordReader
{
    private static readonly byte[] AboveAllKeys = [.. Enumerable.Repeat(byte.MaxValue, StoreLimits.MaxKeyBytes + 1)];

    private readonly LayeredView<ByKey> _records;

    internal RecordReader(LayeredView<ByKey> records) => _records = records;

    /// <summary>How many records there are, in all namespaces.</summary>
    public int Count => _records.Count;

    /// <summary>Finds the record of a key. A record whose expiry has passed is there until a command removes it.</summary>
    /// <param name="key">The key.</param>
    /// <param name="record">The record, if the result is true.</param>
    public bool TryGet(StoreKey key, out PackedRecord record)
    {
        Span<byte> mapKey = stackalloc byte[PackedRecord.NamespaceBytes + key.Bytes.Length];
        PackedRecord.WriteMapKey(mapKey, key.Namespace, key.Bytes.Span);
        var item = In(key.Namespace).Find(mapKey);
        record = item is null ? default : new PackedRecord(item);
        return item is not null;
    }

    /// <summary>Collects a page of records in key order.</summary>
    /// <param name="request">The range and the bounds of the page.</param>
    /// <param name="page">Receives the records, after those that it already holds.</param>
    /// <returns>The first key of the next page, or null if the range is exhausted.</returns>
    public ReadOnlyMemory<byte>? Scan(ScanRequest request, List<PackedRecord> page)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(page);
        return PageCollector.Collect(Range(request), request, page.Add);
    }

    /// <summary>Returns the records that a scan selects, in its order. After the first record of a group, it skips the others without reading them.</summary>
    /// <param name="request">The range and the delimiter.</param>
    /// <param name="isHidden">Tells records that count as missing.</param>
    /// <param name="part">The part of the range to read; null for all of it.</param>
    internal IEnumerable<PackedRecord> Range(ScanRequest request, Predicate<PackedRecord>? isHidden = null, KeyRange? part = null)
    {
        var range = part ?? KeyRange.Of(request.Namespace, request.Prefix, request.Start, request.End);
        for (ReadOnlyMemory<byte>? start = range.Start; start is { } from;)
        {
            start = null;
            var rest = new KeyRange(range.Namespace, from, range.End);
            foreach (var record in rest.Namespace == NamespaceId.Versions ? this.ListVersions(rest) : request.IsDescending ? Descend(rest) : Range(rest))
            {
                if (isHidden?.Invoke(record) == true)
                {
                    continue;
                }

                yield return record;
                if (request.GroupOf(record.Key) is { IsEmpty: false } group)
                {
                    start = KeyRange.Of(range.Namespace, group).End is { IsEmpty: false } after ? after : default(ReadOnlyMemory<byte>?);
                    break;
                }
            }
        }
    }

    /// <summary>Returns false if a range certainly has no record. It allocates nothing, and reads no table.</summary>
    internal bool MayHaveAnyIn(KeyRange range)
    {
        if (range.Namespace == NamespaceId.Versions || _records.StoredCount > 0)
        {
            return true;
        }

        Span<byte> start = stackalloc byte[PackedRecord.NamespaceBytes + range.Start.Length];
        PackedRecord.WriteMapKey(start, range.Namespace, range.Start.Span);
        var cursor = _records.Resident.Seek(start);
        return cursor.MoveNext() && ByKey.Of(cursor.Current) is var first && first.StartsWith(start[..PackedRecord.NamespaceBytes])
            && !IsAtOrAfter(first[PackedRecord.NamespaceBytes..], range.End.Span);
    }

    /// <summary>Counts the records of a range in logarithmic time.</summary>
    internal int CountIn(KeyRange range) =>
        range.IsEmpty ? 0
        : range.IsOneKey ? Range(range).Count()
        : In(range.Namespace).CountIn(MapKeyOf(range.Namespace, range.Start), MapKeyOf(range.Namespace, range.End.IsEmpty ? AboveAllKeys : range.End));

    /// <summary>Returns the records of all namespaces that follow a key, or all records for null.</summary>
    internal IEnumerable<PackedRecord> After(StoreKey? key)
    {
        // The first possible key after a key is that key with a zero byte appended.
        return _records.From(key is { } last ? [.. MapKeyOf(last), 0] : []).Select(static item => new PackedRecord(item));
    }

    /// <summary>As <see cref="After"/>, but passes over one namespace without reading its records.</summary>
    internal IEnumerable<PackedRecord> AfterWithout(NamespaceId skipped, StoreKey? key) => key?.Namespace.Value > skipped.Value ? After(key)
        : After(key).TakeWhile(record => record.Namespace.Value < skipped.Value).Concat(After(new StoreKey(skipped, AboveAllKeys.AsMemory(1))));

    /// <summary>Returns a cursor over the system records, which are all in memory. In other namespaces it misses the stored records.</summary>
    internal TreeCursor<ByKey> SeekSystem(ReadOnlySpan<byte> mapKey) => _records.Resident.Seek(mapKey);

    /// <summary>Whether <see cref="TryGet"/> needs no read from storage.</summary>
    internal bool IsCached(StoreKey key)
    {
        Span<byte> mapKey = stackalloc byte[PackedRecord.NamespaceBytes + key.Bytes.Length];
        PackedRecord.WriteMapKey(mapKey, key.Namespace, key.Bytes.Span);
        return In(key.Namespace).IsCached(mapKey);
    }

    /// <inheritdoc cref="LayeredView{TKey}.LookAhead"/>
    internal void LookAhead(StoreKey key, int maxBytes, bool takesHead, ref KeyLookups<ByKey>? lookups)
    {
        Span<byte> mapKey = stackalloc byte[PackedRecord.NamespaceBytes + key.Bytes.Length];
        PackedRecord.WriteMapKey(mapKey, key.Namespace, key.Bytes.Span);
        In(key.Namespace).LookAhead(mapKey, maxBytes, takesHead ? RecordHead.Decode : null, ref lookups);
    }

    /// <summary>Returns the records with a key prefix, in key order. Enumerate them before the state's next command.</summary>
    internal IEnumerable<PackedRecord> Range(StoreKey prefix) => Range(prefix, prefix);

    /// <summary>Returns the records of a range, in key order. Enumerate them before the state's next command.</summary>
    internal IEnumerable<PackedRecord> Range(KeyRange range)
    {
        var start = new byte[PackedRecord.NamespaceBytes + range.Start.Length];
        PackedRecord.WriteMapKey(start, range.Namespace, range.Start.Span);

        // A lookup skips most tables by their filters, which a cursor cannot.
        var records = In(range.Namespace);
        foreach (var item in !range.IsOneKey ? records.From(start) : records.Find(start) is { } only ? [only] : [])
        {
            var record = new PackedRecord(item);
            if (record.Namespace != range.Namespace || IsAtOrAfter(record.Key.Span, range.End.Span))
            {
                yield break;
            }

            yield return record;
        }
    }

    /// <summary>Returns the records with a key prefix, starting at a given key.</summary>
    internal IEnumerable<PackedRecord> Range(StoreKey prefix, StoreKey start)
    {
        var common = MapKeyOf(prefix);
        return In(prefix.Namespace).From(MapKeyOf(start)).TakeWhile(item => ByKey.Of(item).StartsWith(common)).Select(static item => new PackedRecord(item));
    }

    /// <summary>Returns the records of a range, highest key first.</summary>
    internal IEnumerable<PackedRecord> Descend(KeyRange range) => range.IsOneKey
        ? Range(range)
        : In(range.Namespace).Below(MapKeyOf(range.Namespace, range.End.IsEmpty ? AboveAllKeys : range.End)).Select(static item => new PackedRecord(item))
            .TakeWhile(record => record.Namespace == range.Namespace && record.Key.Span.SequenceCompareTo(range.Start.Span) >= 0);

    /// <summary>Returns the layers that can have records of a namespace.</summary>
    private LayeredView<ByKey> In(NamespaceId space) => space == NamespaceId.System ? new LayeredView<ByKey>(_records.Resident) : _records;

    private static byte[] MapKeyOf(StoreKey key) => MapKeyOf(key.Namespace, key.Bytes);

    private static byte[] MapKeyOf(NamespaceId space, ReadOnlyMemory<byte> key)
    {
        var mapKey = new byte[PackedRecord.NamespaceBytes + key.Length];
        PackedRecord.WriteMapKey(mapKey, space, key.Span);
        return mapKey;
    }

    private static bool IsAtOrAfter(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end) => !end.IsEmpty && key.SequenceCompareTo(end) >= 0;
}
