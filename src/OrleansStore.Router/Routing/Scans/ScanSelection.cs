using System.Collections.Immutable;
using OrleansStore.Service.Paging;

namespace OrleansStore.Service.Routing.Scans;

/// <summary>Selects the records of a page from the pages of many buckets: the first ones in scan order that fit. Not thread-safe.</summary>
/// <remarks>
/// It holds no more than one page and, for each bucket with more to read, where to read on. Work is handed out as (bucket, start): first each bucket from the
/// beginning, then the buckets whose next key may still be in the page.
/// </remarks>
internal sealed class ScanSelection
{
    private readonly ScanRequest _request;
    private readonly ImmutableArray<BucketId> _buckets;
    private readonly int _bucketLimit;
    private readonly Queue<(BucketId Bucket, ReadOnlyMemory<byte> Start)> _further = new();
    private readonly PageMerge _merge;
    private int _begun;

    /// <summary>Begins a selection.</summary>
    /// <param name="request">The page that is wanted.</param>
    /// <param name="buckets">The buckets to scan.</param>
    /// <param name="bound">A key that is already known not to be in the page, or null.</param>
    public ScanSelection(ScanRequest request, ImmutableArray<BucketId> buckets, ReadOnlyMemory<byte>? bound)
    {
        _request = request;
        _buckets = buckets;
        _merge = new PageMerge(request, bound);

        // Twice a bucket's even share, so that most buckets are read once.
        const int least = 16;
        _bucketLimit = Math.Min(request.Limit, Math.Max(least, 2 * request.Limit / buckets.Length));
    }

    /// <summary>Whether to spend bytes to save rounds: values come with the keys, and a bucket that has more is asked for the whole page.</summary>
    public bool SavesRounds { get; init; }

    /// <inheritdoc cref="PageMerge.Bound"/>
    public ReadOnlyMemory<byte>? Bound => _merge.Bound;

    /// <summary>Whether records are only selected here and their values must be fetched.</summary>
    public bool NeedsValues => _request.IncludeValues && !SelectsValues;

    // The listed values of names are short, so they do not justify a second round. That round also cannot tell groups.
    private bool SelectsValues => _request.IncludeValues && (SavesRounds || _request.Namespace.HoldsFiles || !_request.Delimiter.IsEmpty);

    /// <summary>Returns the next read. The caller passes the resulting page to <see cref="Add"/> and then calls this again.</summary>
    /// <param name="bucket">The bucket to ask.</param>
    /// <param name="page">The request for the bucket.</param>
    public bool TryTakeWork(out BucketId bucket, out ScanRequest page)
    {
        if (_begun < _buckets.Length)
        {
            bucket = _buckets[_begun++];
            page = PageFrom(default, _bucketLimit, SavesRounds ? Math.Max(1, _request.MaxBytes / _buckets.Length * 2) : _request.MaxBytes);
            return true;
        }

        while (_further.TryDequeue(out var work))
        {
            if (_merge.IsInPage(work.Start.Span))
            {
                bucket = work.Bucket;

                // Each group may be in every bucket, so a bucket's share of a page with groups can be the whole page.
                page = PageFrom(work.Start, _request.Delimiter.IsEmpty && !SavesRounds ? _bucketLimit : _request.Limit, _request.MaxBytes);
                return true;
            }
        }

        bucket = default;
        page = null!;
        return false;
    }

    /// <summary>Adds the page of a bucket.</summary>
    public void Add(BucketId bucket, ScanPage page)
    {
        foreach (var record in page.Records)
        {
            if (_merge.Admit(record.Key.Bytes))
            {
                _merge.Add(record, bucket);
            }
        }

        if (page.Next is { } next && _merge.IsInPage(next.Span))
        {
            _further.Enqueue((bucket, next));
        }
    }

    /// <summary>The selected records in scan order, each with its bucket. Ends the selection.</summary>
    public (BucketId Bucket, StoreRecord Record)[] Take() => _merge.Take();

    private ScanRequest PageFrom(ReadOnlyMemory<byte> first, int limit, int maxBytes)
    {
        var (start, end) = _request.BoundsOf(first, Bound ?? default);
        var bytes = SelectsValues ? maxBytes : ScanRequest.MaxPageBytes;
        return new ScanRequest(_request.Namespace, _request.Prefix, start, end, limit, bytes, SelectsValues, _request.Consistency)
        {
            Moment = _request.Moment,
            Delimiter = _request.Delimiter,
            IsDescending = _request.IsDescending,
        };
    }
}
