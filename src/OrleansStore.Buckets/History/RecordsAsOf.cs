using System.Runtime.InteropServices;
using OrleansStore.Buckets.Records;
using OrleansStore.Diagnostics;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.History;

/// <summary>The current records, or the records as of an earlier moment. Records that have changed since are taken from the history.</summary>
internal sealed class RecordsAsOf
{
    private readonly RecordReader _records;

    // The first and the last change since that moment of each key that has changed.
    private readonly Dictionary<StoreKey, (ChangeEvent First, ChangeEvent Last)> _changed = [];

    /// <summary>Creates a view of the current records.</summary>
    public RecordsAsOf(RecordReader records) => _records = records;

    /// <summary>The number of changes since the moment, in any range. It measures the work of creating this view.</summary>
    public int SearchedChanges { get; private set; }

    /// <summary>Returns the records as they were after a command's expirations and before its own changes.</summary>
    /// <param name="records">The current records.</param>
    /// <param name="history">The changes up to now.</param>
    /// <param name="revision">The revision that the command ended at.</param>
    /// <param name="hasChanged">
    /// Whether the command created that revision. If not, the command changed nothing and the revision is an earlier command's.
    /// </param>
    /// <param name="latest">Changes that are not in the history yet: the expirations of the command that is being applied.</param>
    public static RecordsAsOf? Begin(RecordReader records, HistoryView history, Revision revision, bool hasChanged, ReadOnlySpan<ChangeEvent> latest)
    {
        var from = hasChanged ? revision : revision.Next;
        var past = from <= history.Compacted
            ? null
            : Collect(records, history, from, change => change.Revision > revision || change.Kind != ChangeKind.Expired);
        foreach (ref readonly var change in latest)
        {
            past?.Add(change);
        }

        return past;
    }

    /// <summary>Returns the records of a range as of a revision, which must not exceed the current one.</summary>
    /// <returns>Null if the history no longer covers that revision.</returns>
    public static RecordsAsOf? After(RecordReader records, HistoryView history, Revision revision, KeyRange range, HashRange hashes)
    {
        var past = revision < history.Compacted ? null : Collect(records, history, revision.Next, IsWanted);
        return past?._changed.Values.Any(static change => change.First.LacksPrevious || change.Last.LacksPrevious) == true ? null : past;

        // Both halves of a split inherit the whole history.
        bool IsWanted(ChangeEvent change) => range.Contains(change.StoreKey) && hashes.Contains(change.Record.Namespace, change.Record.Key.Span);
    }

    /// <summary>Returns the records as of a revision while a command may be in progress. <see cref="Find"/> and <see cref="Of"/> can be used on them.</summary>
    /// <param name="records">The current records.</param>
    /// <param name="history">The changes before the command.</param>
    /// <param name="revision">The revision, which must not exceed the current one.</param>
    /// <param name="range">The keys that will be read; null for any.</param>
    /// <param name="latest">The changes of the command so far.</param>
    /// <returns>Null if the history no longer covers that revision.</returns>
    public static RecordsAsOf? At(RecordReader records, HistoryView history, Revision revision, KeyRange? range, ReadOnlySpan<ChangeEvent> latest)
    {
        if (revision < history.Compacted)
        {
            return null;
        }

        var past = Collect(records, history, revision.Next, IsWanted);
        foreach (ref readonly var change in latest)
        {
            if (change.Revision > revision && IsWanted(change))
            {
                past.Add(change);
            }
        }

        return past._changed.Values.Any(static change => change.First.LacksPrevious) ? null : past;

        bool IsWanted(ChangeEvent change) => range?.Contains(change.StoreKey) ?? true;
    }

    /// <summary>Whether the view has every earlier record of a range.</summary>
    public bool Covers(KeyRange range) => _changed.Count == 0 || !_changed.Any(change => change.Value.First.LacksPrevious && range.Contains(change.Key));

    /// <summary>Returns the record of a key in a view that lacks no earlier record. It is not valid if the key had none.</summary>
    public PackedRecord Find(StoreKey key)
    {
        var isKnown = TryGet(key, out var record);
        Invariant.Check(isKnown, "the history has the earlier record");
        return record;
    }

    /// <summary>Returns the records of a range, in key order, in a view that lacks no earlier record.</summary>
    public IEnumerable<PackedRecord> Of(KeyRange range) =>
        range.IsOneKey ? Find(new StoreKey(range.Namespace, range.Start)) is { IsValid: true } record ? [record] : []
        : range.IsEmpty ? []
        : Range(range)!;

    /// <summary>Finds a record.</summary>
    /// <param name="key">The key.</param>
    /// <param name="record">The record. Not valid if it did not exist.</param>
    /// <returns>False if the history lacks the earlier record.</returns>
    public bool TryGet(StoreKey key, out PackedRecord record)
    {
        if (_changed.TryGetValue(key, out var change))
        {
            record = change.First.Previous;
            return !change.First.LacksPrevious;
        }

        _records.TryGet(key, out record);
        return true;
    }

    /// <summary>Returns the records of a range in key order, or null if the history lacks one of the earlier records.</summary>
    public IEnumerable<PackedRecord>? Range(KeyRange range)
    {
        var changed = _changed.Where(change => range.Contains(change.Key)).ToList();
        if (changed.Count == 0)
        {
            return _records.Range(range);
        }

        var previous = changed.Where(change => change.Value.First.Previous.IsValid).OrderBy(change => change.Key).Select(change => change.Value.First.Previous);
        return changed.Exists(change => change.Value.First.LacksPrevious)
            ? null
            : Merge(_records.Range(range).Where(record => !_changed.ContainsKey(KeyOf(record))), previous);
    }

    /// <summary>Returns the records that a scan selects, in key order. This view must come from <see cref="After"/> for the range of the scan.</summary>
    public IEnumerable<PackedRecord> Range(ScanRequest request) => Merge(
        _records.Range(request, _changed.Count == 0 ? null : record => _changed.ContainsKey(KeyOf(record))),
        _changed.OrderBy(static change => change.Key).Select(static change => change.Value.First.Previous).Where(static record => record.IsValid));

    /// <summary>Counts the records of a range. This view must come from <see cref="After"/> for that range.</summary>
    public int CountIn(KeyRange range) => _records.CountIn(range)
        + _changed.Values.Sum(static change => (change.First.Previous.IsValid ? 1 : 0) - (change.Last.Kind == ChangeKind.Put ? 1 : 0));

    /// <summary>The records that were deleted since and are not there now, in key order, each as it was when it was deleted.</summary>
    public IEnumerable<PackedRecord> Deleted() =>
        _changed.Where(static change => change.Value.Last.Kind == ChangeKind.Delete).OrderBy(static change => change.Key)
            .Select(static change => change.Value.Last.Previous);

    private static RecordsAsOf Collect(RecordReader records, HistoryView history, Revision from, Func<ChangeEvent, bool> isWanted)
    {
        var past = new RecordsAsOf(records);
        var cursor = history.Start();
        cursor.SkipChunksBelow(from);
        while (cursor.MoveNext())
        {
            var change = cursor.Current;
            past.SearchedChanges += change.Revision >= from ? 1 : 0;
            if (change.Revision >= from && isWanted(change))
            {
                past.Add(change);
            }
        }

        return past;
    }

    private void Add(in ChangeEvent change)
    {
        ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(_changed, change.StoreKey, out var exists);
        known = (exists ? known.First : change, change);
    }

    /// <summary>Merges two sequences that are in key order and have no key in common.</summary>
    public static IEnumerable<PackedRecord> Merge(IEnumerable<PackedRecord> unchanged, IEnumerable<PackedRecord> previous)
    {
        using var rest = previous.GetEnumerator();
        var hasMore = rest.MoveNext();
        foreach (var record in unchanged)
        {
            for (; hasMore && KeyOf(rest.Current) < KeyOf(record); hasMore = rest.MoveNext())
            {
                yield return rest.Current;
            }

            yield return record;
        }

        for (; hasMore; hasMore = rest.MoveNext())
        {
            yield return rest.Current;
        }
    }

    private static StoreKey KeyOf(PackedRecord record) => new(record.Namespace, record.Key);
}
