using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.History;

/// <summary>Reads records as of an earlier moment. Records that have changed since are taken from the history.</summary>
/// <param name="records">The current records.</param>
/// <param name="history">The changes up to now.</param>
/// <param name="revision">The revision of the state.</param>
/// <param name="appliedTime">The time of the state.</param>
internal readonly struct PastReader(RecordReader records, HistoryView history, Revision revision, WallTime appliedTime)
{
    /// <summary>The special moment that selects all deletions in the history, however far back it reaches.</summary>
    public static ReadMoment AllKnownDeletions => ReadMoment.DeletedSince(WallTime.Zero);

    /// <summary>Collects a page.</summary>
    /// <param name="request">The range, the moment, and the bounds of the page.</param>
    /// <param name="page">Receives the records, after those that it already holds.</param>
    public PageRead Read(ScanRequest request, List<PackedRecord> page)
    {
        if (request.Moment.Revision > revision)
        {
            return new PageRead(ReadStatus.NotReached, revision, null);
        }

        var range = KeyRange.Of(request.Namespace, request.Prefix, request.Start, request.End);
        var start = request.Moment == AllKnownDeletions ? FindOldest(range).Revision : FindRevision(request.Moment);
        if (start is not { } moment || RecordsAsOf.After(records, history, moment, range) is not { } past)
        {
            return new PageRead(ReadStatus.Compacted, revision, null) { Oldest = FindOldest(range) };
        }

        var shown = request.Moment.ShowsDeleted ? past.Deleted() : past.Range(request);
        return new PageRead(ReadStatus.Found, moment, PageCollector.Collect(shown, request, page));
    }

    /// <summary>Returns the revision that was current at a moment, or null if the history no longer covers it.</summary>
    private Revision? FindRevision(ReadMoment moment)
    {
        if (moment.Time is not { } time)
        {
            return moment.Revision < history.Compacted || WasSkipped(moment.Revision) ? null : moment.Revision;
        }

        // The time of the last compacted change is unknown, except that it is not after the first retained change.
        var found = history.Compacted == Revision.None || (history.Count == 0 && appliedTime <= time) ? history.Compacted : default(Revision?);
        for (var cursor = history.Start(); cursor.MoveNext() && cursor.Current.Time <= time;)
        {
            found = cursor.Current.Revision;
        }

        return found;
    }

    /// <summary>Whether a restore skipped a revision. It then belongs to the exported store, whose past is not known here.</summary>
    private bool WasSkipped(Revision wanted)
    {
        var cursor = history.Start();
        cursor.SkipChunksBelow(wanted);
        while (wanted > history.Compacted && cursor.MoveNext())
        {
            if (cursor.Current.Revision >= wanted)
            {
                return cursor.Current.Revision > wanted;
            }
        }

        return false;
    }

    /// <summary>The first moment since which all changes of a range are known, with the records before them.</summary>
    private (Revision Revision, WallTime Time) FindOldest(KeyRange range)
    {
        var oldest = (history.Compacted, Time: appliedTime);
        var isFirst = true;
        for (var cursor = history.Start(); cursor.MoveNext(); isFirst = false)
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
