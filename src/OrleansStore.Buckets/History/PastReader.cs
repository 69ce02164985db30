using OrleansStore.Buckets.Records;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.History;

/// <summary>Reads a page of records as of any moment. Records that have changed since are taken from the history.</summary>
/// <param name="records">The current records.</param>
/// <param name="history">The changes up to now.</param>
/// <param name="revision">The revision of the state.</param>
/// <param name="appliedTime">The time of the state.</param>
/// <param name="mark">The compaction mark of the state. It limits reads at a revision, but not reads at a time.</param>
/// <param name="hashes">The hashes of the bucket.</param>
internal readonly struct PastReader(RecordReader records, HistoryView history, Revision revision, WallTime appliedTime, Revision mark, HashRange hashes)
{
    /// <summary>The special moment that selects all deletions in the history, however far back it reaches.</summary>
    public static ReadMoment AllKnownDeletions => ReadMoment.DeletedSince(WallTime.Zero);

    /// <inheritdoc cref="Lineage.HistoryStart"/>
    public (Revision Compacted, WallTime Time)? InheritedStart { get; init; }

    /// <summary>Collects a page.</summary>
    /// <param name="request">The range, the moment, and the bounds of the page.</param>
    /// <param name="add">Receives the records.</param>
    /// <param name="isHidden">Selects current records that count as missing.</param>
    public PageRead Read(ScanRequest request, Action<PackedRecord> add, Predicate<PackedRecord>? isHidden = null)
    {
        if (request.Moment.Revision > revision)
        {
            return new PageRead(ReadStatus.NotReached, revision, null) { Totals = request.IncludeTotals ? Totals(0) : null };
        }

        var range = KeyRange.Of(request.Namespace, request.Prefix, request.Start, request.End);
        if (request.Moment.IsNow)
        {
            var next = PageCollector.Collect(records.Range(request, isHidden), request, add);
            return new PageRead(ReadStatus.Found, revision, next) { Totals = request.IncludeTotals ? Totals(records.CountIn(range)) : null };
        }

        var start = request.Moment == AllKnownDeletions ? FindOldest(range).Revision : FindRevision(request.Moment);
        if (start is { } known && range.IsOneKey && request is { IncludeTotals: false, Moment.ShowsDeleted: false }
            && VersionChain.Follow(records, history, range.FirstKey, known) is { } record)
        {
            return new PageRead(ReadStatus.Found, known, PageCollector.Collect([record], request, add));
        }

        if (start is not { } moment || RecordsAsOf.After(records, history, moment, range, hashes, request.IsDescending) is not { } past)
        {
            var oldest = FindOldest(range);
            oldest.Revision = request.Moment.Time is null && mark > oldest.Revision ? mark : oldest.Revision;
            return new PageRead(ReadStatus.Compacted, revision, null) { Oldest = oldest, Totals = request.IncludeTotals ? Totals(0) : null };
        }

        var shown = request.Moment.ShowsDeleted ? past.Deleted(range) : past.Range(request, range);
        return new PageRead(ReadStatus.Found, moment, PageCollector.Collect(shown, request, add))
        {
            Totals = request.IncludeTotals ? Totals(past.CountIn(range)) : null,
        };
    }

    private PageTotals Totals(int count) => new(count, revision, history.Compacted, mark);

    /// <summary>Returns the revision that was current at a moment, or null if the history no longer covers it.</summary>
    private Revision? FindRevision(ReadMoment moment)
    {
        if (moment.Time is not { } time)
        {
            // A lifted revision has no change of its own, but it becomes the mark and can be read.
            var wanted = moment.Revision;
            return wanted < history.Compacted || wanted < mark || (wanted != mark && WasSkipped(wanted)) ? null : wanted;
        }

        // The time of the last compacted change is unknown, except that it is not after the first retained change.
        var isInherited = InheritedStart is { } start && start.Compacted == history.Compacted && start.Time <= time;
        var found = history.Compacted == Revision.None || isInherited || (history.Count == 0 && appliedTime <= time) ? history.Compacted : default(Revision?);
        foreach (var summary in history.ListRevisions().TakeWhile(each => each.Time <= time))
        {
            found = summary.Revision;
        }

        return found;
    }

    /// <summary>Whether a restore skipped a revision. It then belongs to the exported store, whose past is not known here.</summary>
    /// <remarks>The other gaps are revisions that changed only keys of the other half of a split.</remarks>
    private bool WasSkipped(Revision wanted) =>
        wanted > history.Compacted && history.From(wanted, needsValues: HistoryView.NoValues).Take(1)
            .Any(change => change.Revision > wanted && RevisionAdvance.IsAdvance(change.StoreKey));

    /// <summary>The first moment since which all changes of a range are known, with the records before them.</summary>
    private (Revision Revision, WallTime Time) FindOldest(KeyRange range)
    {
        var oldest = (history.Compacted, Time: appliedTime);
        var isFirst = true;
        for (var cursor = history.Start(HistoryView.NoValues); cursor.MoveNext(); isFirst = false)
        {
            var change = cursor.Current;
            if (isFirst)
            {
                oldest.Time = change.Time;
            }

            if (change.LacksPrevious && range.Contains(change.StoreKey))
            {
                oldest = (change.Revision, change.Time);
            }
        }

        return oldest;
    }
}
