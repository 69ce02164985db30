namespace OrleansStore.Buckets.History;

/// <summary>The result of reading a page of records.</summary>
/// <param name="Status">
/// <see cref="ReadStatus.Found"/>, even for an empty page. <see cref="ReadStatus.Compacted"/> or <see cref="ReadStatus.NotReached"/> if the requested moment is
/// not available.
/// </param>
/// <param name="Revision">The revision that the page shows, or the state's revision if the read failed.</param>
/// <param name="Next">The first key of the next page, or null if the range is exhausted.</param>
public readonly record struct PageRead(ReadStatus Status, Revision Revision, ReadOnlyMemory<byte>? Next)
{
    /// <summary>With <see cref="ReadStatus.Compacted"/>, the oldest moment that is available.</summary>
    public (Revision Revision, WallTime Time) Oldest { get; init; }

    /// <summary>The totals; null unless the request asked for them.</summary>
    internal PageTotals? Totals { get; init; }
}
