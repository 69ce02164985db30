namespace OrleansStore.Service.Paging;

/// <summary>Keeps the first records in scan order that fit into a page, of those that several sources offer. Not thread-safe.</summary>
/// <param name="request">The page that is wanted.</param>
/// <param name="firstBound">The first value of <see cref="Bound"/>.</param>
internal sealed class PageMerge(ScanRequest request, ReadOnlyMemory<byte>? firstBound = null)
{
    private static readonly Comparer<StoreKey> Descending = Comparer<StoreKey>.Create(static (left, right) => right.CompareTo(left));

    // The last key comes first, so that records that no longer fit can be removed from the end.
    private readonly PriorityQueue<(BucketId Bucket, StoreRecord Record), StoreKey> _selected = new(request.IsDescending ? null : Descending);

    // The groups that were ever selected. Several buckets have records of one group, and only the first to arrive counts.
    private readonly HashSet<StoreKey> _groups = [];
    private long _bytes;

    /// <summary>The first key that is known not to be in the page; null while all known records fit.</summary>
    // Invariant: it only moves towards the beginning of the scan, and every selected key precedes it.
    public ReadOnlyMemory<byte>? Bound { get; private set; } = firstBound;

    /// <summary>The size that a record counts towards the byte limit of a page.</summary>
    public static long SizeOf(StoreRecord record, bool includeValue) =>
        record.Key.Bytes.Length + record.ContentType.Length + (includeValue ? record.ValueBytes : 0);

    /// <summary>Returns the result of a request that only counts.</summary>
    public static ScanPage OfCount(long count) =>
        new(ReadStatus.Found, [], null, Revision.None, LogIndex.None) { Totals = default(PageTotals) with { Count = count } };

    /// <summary>Joins the pages with which disjoint sets of buckets have answered one request. The result fails if one of them did.</summary>
    public static ScanPage Join(ScanRequest request, IReadOnlyList<ScanPage> pages)
    {
        if (pages is [var only])
        {
            return only;
        }

        if (pages.Where(static page => page.Status != ReadStatus.Found).MaxBy(static page => page.Oldest.Time.UnixMilliseconds) is { } failure)
        {
            return failure;
        }

        if (request.IncludeTotals)
        {
            return OfCount(pages.Sum(static page => page.Totals!.Value.Count));
        }

        // Only the keys before the earliest end were read from all buckets.
        var merge = new PageMerge(request);
        foreach (var page in pages)
        {
            merge.Bound = page.Next is { } next && merge.IsInPage(next.Span) ? page.Next : merge.Bound;
        }

        foreach (var record in pages.SelectMany(static page => page.Records))
        {
            if (merge.Admit(record.Key.Bytes))
            {
                merge.Add(record);
            }
        }

        return merge.TakePage();
    }

    public bool IsInPage(ReadOnlySpan<byte> key) => Bound is not { } bound || request.Compare(key, bound.Span) < 0;

    /// <summary>Returns whether a key is in the page and the first of its group. If so, <see cref="Add"/> must follow.</summary>
    public bool Admit(ReadOnlyMemory<byte> key) =>
        IsInPage(key.Span) && (request.GroupOf(key) is not { IsEmpty: false } group || _groups.Add(new StoreKey(request.Namespace, group.ToArray())));

    /// <param name="record">A record whose key was admitted.</param>
    /// <param name="bucket">Its bucket, for callers of <see cref="Take"/>.</param>
    public void Add(StoreRecord record, BucketId bucket = default)
    {
        _selected.Enqueue((bucket, record), record.Key);
        _bytes += SizeOf(record, request.IncludeValues);

        // The page is the longest prefix of all records that fits, and has at least one record. A record removed here can never be in the page, because the
        // records before it already reach the limit.
        while (_selected.Count > request.Limit || (_bytes > request.MaxBytes && _selected.Count > 1))
        {
            var (_, last) = _selected.Dequeue();
            _bytes -= SizeOf(last, request.IncludeValues);
            Bound = request.StartOf(last.Key.Bytes);
        }
    }

    /// <summary>The selected records in scan order, each with its bucket. Ends the merge.</summary>
    public (BucketId Bucket, StoreRecord Record)[] Take()
    {
        var records = new (BucketId Bucket, StoreRecord Record)[_selected.Count];
        for (var i = records.Length - 1; i >= 0; i--)
        {
            records[i] = _selected.Dequeue();
        }

        return records;
    }

    /// <summary>The page. Ends the merge.</summary>
    public ScanPage TakePage() =>
        new(ReadStatus.Found, [.. Take().Select(static each => each.Record)], Bound, Revision.None, LogIndex.None) { IsDescending = request.IsDescending };
}
