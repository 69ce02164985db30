namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Joins a scan of one bucket with the changes during and after it, so that each change counts exactly once. Not safe for concurrent use.</summary>
/// <remarks>Later pages have higher keys and no lower revisions. So the pages that are older than a change cover all keys below some bound.</remarks>
internal sealed class CountedPages
{
    private readonly LinkedList<(Revision Revision, byte[]? End)> _newer = new();

    // The exclusive end of the pages that are older than the latest change; null if all pages are.
    private byte[]? _olderEnd = [];

    /// <summary>Notes the next page, and the start of the one after it; null after the last page.</summary>
    public void Add(Revision revision, ReadOnlyMemory<byte>? next)
    {
        if (_newer.Last?.Value.Revision == revision)
        {
            _newer.RemoveLast();
        }

        _newer.AddLast((revision, next?.ToArray()));
    }

    /// <summary>Whether the page of a key was read before a change. Call it in the order of the changes, and not while a page is being read.</summary>
    public bool HaveMissed(StoreKey key, Revision revision)
    {
        while (_newer.First?.Value is { } page && page.Revision < revision)
        {
            _olderEnd = page.End;
            _newer.RemoveFirst();
        }

        return _olderEnd is null || key.Bytes.Span.SequenceCompareTo(_olderEnd) < 0;
    }
}
