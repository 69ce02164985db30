namespace OrleansStore;

/// <summary>The figures of a range and its bucket that a page carries on request.</summary>
/// <param name="Count">The number of records from the start of the page to the end of the range, at the revision of the page. 0 if the read failed.</param>
/// <param name="Current">The current revision of the bucket.</param>
/// <param name="Dropped">The history no longer has the changes up to this revision.</param>
/// <param name="Mark">The compaction mark. Reads and new watches of earlier revisions are refused.</param>
internal readonly record struct PageTotals(long Count, Revision Current, Revision Dropped, Revision Mark)
{
    /// <summary>The oldest revision at which records can be read.</summary>
    public Revision OldestRead => Mark > Dropped ? Mark : Dropped;

    /// <summary>The oldest revision from which a watch can start. A read of a revision needs only the later changes, but a watch needs its own too.</summary>
    public Revision OldestWatch => Mark > Dropped ? Mark : Dropped.Next;
}
