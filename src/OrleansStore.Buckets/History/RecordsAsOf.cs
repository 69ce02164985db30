using OrleansStore.Buckets.Records;
using OrleansStore.Diagnostics;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.History;

/// <summary>The current records, or the records as of an earlier moment. Records that have changed since are taken from the history.</summary>
internal sealed class RecordsAsOf
{
    private readonly RecordReader _records;
    private readonly bool _isDescending;

    // The changes since the moment, and the means to collect those of the keys that did not fit. Both are null for the current records.
    private readonly ChangeWindow? _first;
    private readonly Func<Predicate<StoreKey>, ChangeWindow>? _collect;

    /// <summary>Creates a view of the current records.</summary>
    public RecordsAsOf(RecordReader records) => _records = records;

    private RecordsAsOf(
        RecordReader records, HistoryView history, Revision from, ReadOnlyMemory<ChangeEvent> latest, Func<ChangeEvent, bool, bool> isWanted,
        bool isDescending = false)
    {
        (_records, _first, _isDescending) = (records, new ChangeWindow(history, from, latest.Span, isWanted, isDescending), isDescending);
        _collect = includes => new(history, from, latest.Span, (change, isLogged) => includes(change.StoreKey) && isWanted(change, isLogged), isDescending);
    }

    /// <summary>The number of changes since the moment, in any range. It measures the work of creating this view.</summary>
    public int SearchedChanges => _first?.Searched ?? 0;

    /// <summary>Returns the records as they were after a command's expirations and before its own changes.</summary>
    /// <param name="records">The current records.</param>
    /// <param name="history">The changes up to now.</param>
    /// <param name="revision">The revision that the command ended at.</param>
    /// <param name="hasChanged">
    /// Whether the command created that revision. If not, the command changed nothing and the revision is an earlier command's.
    /// </param>
    /// <param name="latest">Changes that are not in the history yet: the expirations of the command that is being applied.</param>
    public static RecordsAsOf? Begin(RecordReader records, HistoryView history, Revision revision, bool hasChanged, ReadOnlyMemory<ChangeEvent> latest)
    {
        var from = hasChanged ? revision : revision.Next;
        return from <= history.Compacted
            ? null
            : new(records, history, from, latest, (change, isLogged) => !isLogged || change.Revision > revision || change.Kind != ChangeKind.Expired);
    }

    /// <summary>Returns the records of a range as of a revision, which must not exceed the current one.</summary>
    /// <returns>Null if the history no longer covers that revision.</returns>
    /// <remarks>A descending view supports only <see cref="Range"/>, <see cref="Deleted"/> and <see cref="CountIn"/>.</remarks>
    public static RecordsAsOf? After(RecordReader records, HistoryView history, Revision revision, KeyRange range, HashRange hashes, bool isDescending = false)
    {
        var past = revision < history.Compacted ? null : new RecordsAsOf(records, history, revision.Next, default, IsWanted, isDescending);
        return past?.Lacks(range, orLast: true) == false ? past : null;

        // A parent keeps the events of the keys that it has given to its child.
        bool IsWanted(ChangeEvent change, bool _) => range.Contains(change.StoreKey) && hashes.Contains(change.Record.Namespace, change.Record.Key.Span);
    }

    /// <summary>Returns the records as of a revision while a command may be in progress. <see cref="Find"/> and <see cref="Of"/> can be used on them.</summary>
    /// <param name="records">The current records.</param>
    /// <param name="history">The changes before the command.</param>
    /// <param name="revision">The revision, which must not exceed the current one.</param>
    /// <param name="range">The keys that will be read; null for any.</param>
    /// <param name="latest">The changes of the command so far.</param>
    /// <returns>Null if the history no longer covers that revision.</returns>
    public static RecordsAsOf? At(RecordReader records, HistoryView history, Revision revision, KeyRange? range, ReadOnlyMemory<ChangeEvent> latest)
    {
        if (revision < history.Compacted)
        {
            return null;
        }

        var past = new RecordsAsOf(records, history, revision.Next, latest, IsWanted);
        return past.Lacks(range, orLast: false) ? null : past;

        bool IsWanted(ChangeEvent change, bool _) => change.Revision > revision && (range?.Contains(change.StoreKey) ?? true);
    }

    /// <summary>Whether the view has every earlier record of a range.</summary>
    public bool Covers(KeyRange range) => !Lacks(range, orLast: false);

    /// <summary>Returns the record of a key in a view that lacks no earlier record. It is not valid if the key had none.</summary>
    public PackedRecord Find(StoreKey key)
    {
        if ((key >= _first?.End ? _collect!(KeyRange.Of(key).Contains) : _first) is { } window && window.Changed.TryGetValue(key, out var change))
        {
            Invariant.Check(!change.First.LacksPrevious, "the history has the earlier record");
            return change.First.ReadPrevious();
        }

        _records.TryGet(key, out var record);
        return record;
    }

    /// <summary>Returns the records of a range, in key order, in a view that lacks no earlier record.</summary>
    public IEnumerable<PackedRecord> Of(KeyRange range) =>
        range.IsOneKey ? Find(new StoreKey(range.Namespace, range.Start)) is { IsValid: true } record ? [record] : []
        : range.IsEmpty ? []
        : _first is null ? _records.Range(range)
        : Divide(range).SelectMany(each => Restore(each.Window, each.Part, _records.Range(each.Part).Where(record => !each.Window.HasChanged(record))));

    /// <summary>Returns the records that a scan selects, in its order. This view must come from <see cref="After"/> for the range of the scan.</summary>
    public IEnumerable<PackedRecord> Range(ScanRequest request, KeyRange range) =>
        Divide(range).SelectMany(each => Restore(each.Window, each.Part, _records.Range(request, each.Window.HasChanged, each.Part)));

    /// <summary>Counts the records of a range. This view must come from <see cref="After"/> for that range.</summary>
    public int CountIn(KeyRange range) => _records.CountIn(range) - _first!.Growth;

    /// <summary>The records that were deleted since and are not there now, in key order, each as it was when it was deleted.</summary>
    public IEnumerable<PackedRecord> Deleted(KeyRange range) => Divide(range).SelectMany(static each => each.Window.Within(each.Part))
        .Where(static change => change.Last.Kind == ChangeKind.Delete).Select(static change => change.Last.ReadPrevious());

    /// <summary>Merges two sequences that are in key order and have no key in common.</summary>
    public static IEnumerable<PackedRecord> Merge(IEnumerable<PackedRecord> unchanged, IEnumerable<PackedRecord> previous, bool isDescending = false)
    {
        using var rest = previous.GetEnumerator();
        var hasMore = rest.MoveNext();
        foreach (var record in unchanged)
        {
            for (; hasMore && (KeyOf(rest.Current) < KeyOf(record)) != isDescending; hasMore = rest.MoveNext())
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

    private IEnumerable<PackedRecord> Restore(ChangeWindow window, KeyRange part, IEnumerable<PackedRecord> unchanged) =>
        Merge(unchanged, window.Within(part).Select(static change => change.First.ReadPrevious()).Where(static record => record.IsValid), _isDescending);

    /// <summary>Divides a range into consecutive parts, each with the window of its changes.</summary>
    private IEnumerable<(ChangeWindow Window, KeyRange Part)> Divide(KeyRange range)
    {
        var window = range.FirstKey >= _first!.End && !_isDescending ? _collect!(range.Contains) : _first;
        while (window.End is { } end && range.Contains(end))
        {
            var cut = _isDescending ? KeyRange.SuccessorOf(end.Bytes.Span) : end.Bytes;
            var (lower, upper) = (new KeyRange(range.Namespace, range.Start, cut), new KeyRange(range.Namespace, cut, range.End));
            yield return (window, _isDescending ? upper : lower);
            range = _isDescending ? lower : upper;
            window = _collect!(range.Contains);
        }

        yield return (window, range);
    }

    /// <summary>Whether the first change of a key in a range, or else its last, was applied before events had their previous records.</summary>
    private bool Lacks(KeyRange? range, bool orLast)
    {
        for (var window = _first; window is { LacksPrevious: true }; window = window.End is { } end ? CollectFrom(end) : null)
        {
            foreach (var (key, (first, last)) in window.Changed)
            {
                if ((first.LacksPrevious || (orLast && last.LacksPrevious)) && range?.Contains(key) != false)
                {
                    return true;
                }
            }
        }

        return false;
    }

    private ChangeWindow CollectFrom(StoreKey start) => _collect!(key => _isDescending ? key <= start : key >= start);
}
