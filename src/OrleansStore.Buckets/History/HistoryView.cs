using OrleansStore.Tables;

namespace OrleansStore.Buckets.History;

/// <summary>The events of a <see cref="HistoryLog"/> at one moment.</summary>
internal readonly struct HistoryView(HistoryChunk first, int offset, int slots, int count, Revision compacted, StoredEvents stored = default)
{
    /// <summary>Rejects all events, for a reader that needs only their keys and headers.</summary>
    public static Predicate<ChangeEvent> NoValues { get; } = static _ => false;

    public int Count => count;

    public Revision Compacted => compacted;

    /// <summary>The tables of the state; null if it has none.</summary>
    public ITableSet? Tables => stored.Tables;

    /// <summary>The events that have not been flushed.</summary>
    public HistoryView Resident => new(first, offset, slots, count - stored.Count, stored.Count > 0 ? stored.Last : compacted, stored with { Count = 0 });

    public HistoryCursor Start(Predicate<ChangeEvent>? needsValues = null) => new(first, offset, slots, stored, compacted, needsValues);

    /// <summary>Returns the events from a revision on, except for a number of that revision's first ones.</summary>
    /// <inheritdoc cref="HistoryCursor" path="/remarks"/>
    public IEnumerable<ChangeEvent> From(Revision revision, int skip = 0, Predicate<ChangeEvent>? needsValues = null)
    {
        var cursor = Start(needsValues);
        for (cursor.Seek(revision, skip); cursor.MoveNext();)
        {
            yield return cursor.Current;
        }
    }

    /// <summary>Lists the revisions from the oldest on, without reading the stored events.</summary>
    public IEnumerable<RevisionSummary> ListRevisions() =>
        (stored.Count > 0 ? HistoryEntries.ReadRevisions(stored.Tables!, compacted.Next) : []).Concat(ListUnflushed(default));

    /// <summary>Lists the revisions that have not been flushed, starting with one whose first events have been.</summary>
    public IEnumerable<RevisionSummary> ListUnflushed(RevisionSummary begun) => HistoryEntries.Summarize(ListSlots(), begun);

    /// <summary>Returns the time of a revision, or null if it has no event here.</summary>
    public WallTime? FindTime(Revision revision) =>
        From(revision, needsValues: NoValues).FirstOrDefault() is { Record.IsValid: true } change && change.Revision == revision ? change.Time : null;

    /// <summary>Collects the events from a revision on, whole revisions only.</summary>
    public HistoryPage Read(Revision from, int maxEvents, List<ChangeEvent> page)
    {
        from = from == Revision.None ? from.Next : from;
        if (from <= Compacted)
        {
            return new HistoryPage(HistoryStatus.Compacted, Compacted.Next);
        }

        var next = from;
        var taken = 0;
        foreach (var change in From(from))
        {
            if (change.Revision >= next && taken >= maxEvents)
            {
                break;
            }

            page.Add(change);
            taken++;
            next = change.Revision.Next;
        }

        return new HistoryPage(HistoryStatus.Available, next);
    }

    private IEnumerable<ChangeEvent> ListSlots()
    {
        for (var cursor = Start(); cursor.MoveToNextSlot();)
        {
            yield return cursor.Current;
        }
    }
}
