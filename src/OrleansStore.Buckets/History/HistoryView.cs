namespace OrleansStore.Buckets.History;

/// <summary>The events of a <see cref="HistoryLog"/> at one moment.</summary>
internal readonly struct HistoryView(HistoryChunk first, int offset, int count, Revision compacted, StoredEvents stored = default)
{
    public int Count => count;

    public Revision Compacted => compacted;

    /// <summary>The events that are in memory.</summary>
    public HistoryView Resident => new(first, offset, count - stored.Count, stored.Count > 0 ? stored.Last : compacted);

    public HistoryCursor Start() => new(first, offset, count - stored.Count, stored, compacted);

    /// <summary>Lists the revisions from the oldest on, without reading the stored events.</summary>
    public IEnumerable<RevisionSummary> ListRevisions()
    {
        foreach (var summary in stored.Count > 0 ? HistoryEntries.ReadRevisions(stored.Tables!, compacted.Next) : [])
        {
            yield return summary;
        }

        var cursor = Resident.Start();
        for (var hasMore = cursor.MoveNext(); hasMore;)
        {
            var summary = new RevisionSummary(cursor.Current.Revision, cursor.Current.Time, Count: 0, Bytes: 0);
            for (; hasMore && cursor.Current.Revision == summary.Revision; hasMore = cursor.MoveNext())
            {
                summary = summary with { Count = summary.Count + 1, Bytes = summary.Bytes + cursor.Current.SizeBytes };
            }

            yield return summary;
        }
    }

    /// <summary>Returns the time of a revision, or null if it has no event here.</summary>
    public WallTime? FindTime(Revision revision)
    {
        var cursor = Start();
        cursor.SkipChunksBelow(revision);
        while (cursor.MoveNext() && cursor.Current.Revision <= revision)
        {
            if (cursor.Current.Revision == revision)
            {
                return cursor.Current.Time;
            }
        }

        return null;
    }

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
        var cursor = Start();
        cursor.SkipChunksBelow(from);
        while (cursor.MoveNext())
        {
            var change = cursor.Current;
            if (change.Revision < from)
            {
                continue;
            }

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
}
