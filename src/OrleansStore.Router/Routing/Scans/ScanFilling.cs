using System.Collections.Immutable;
using OrleansStore.Service.Paging;

namespace OrleansStore.Service.Routing.Scans;

/// <summary>Fetches the values of a selection, bucket by bucket, and cuts the page to what was read. Not thread-safe.</summary>
/// <remarks>
/// <para>Each bucket is read once, from its first selected key to its last. Records may have been added, deleted or enlarged since the selection. The page ends
/// at the first key that a bucket did not reach. All buckets have read every key before <see cref="_bound"/>, so no record is skipped or repeated.</para>
/// <para>A page always makes progress: the buckets are read in the order of their first selected keys, and each returns at least one record if it has
/// any.</para>
/// </remarks>
internal sealed class ScanFilling
{
    private const int RecordSlack = 8;
    private const int ByteSlack = 1024;

    private readonly ScanRequest _request;
    private readonly List<Part> _parts = [];
    private readonly List<StoreRecord> _records = [];
    private int _begun;
    private long _bytes;

    // Invariant: it only moves towards the beginning of the scan, and the reads of all buckets cover the keys before it.
    private ReadOnlyMemory<byte>? _bound;

    /// <summary>Begins to fill a page.</summary>
    /// <param name="request">The page that is wanted.</param>
    /// <param name="selected">The records to fetch, in key order.</param>
    /// <param name="bound">The smallest key that is known not to be in the page; null if all records were selected.</param>
    public ScanFilling(ScanRequest request, IReadOnlyList<(BucketId Bucket, StoreRecord Record)> selected, ReadOnlyMemory<byte>? bound)
    {
        _request = request;
        _bound = bound;
        var byBucket = new Dictionary<BucketId, Part>();
        foreach (var (bucket, record) in selected)
        {
            if (!byBucket.TryGetValue(bucket, out var part))
            {
                part = new Part(bucket, record.Key.Bytes);
                byBucket.Add(bucket, part);
                _parts.Add(part);
            }

            part.Add(record);
        }
    }

    /// <summary>Returns the next bucket to read. The caller passes the resulting page to <see cref="Add"/> and then calls this again.</summary>
    public bool TryTakeWork(out BucketId bucket, out ScanRequest page)
    {
        if (_begun < _parts.Count)
        {
            var part = _parts[_begun++];
            if (IsInPage(part.First.Span) && _bytes <= 2L * _request.MaxBytes)
            {
                bucket = part.Bucket;
                page = PageOf(part);
                return true;
            }

            // Records have grown since the selection and the page is full, so skip this bucket and all later ones.
            _begun = _parts.Count;
            EndAt(part.First);
        }

        bucket = default;
        page = null!;
        return false;
    }

    /// <summary>Adds the page of a bucket.</summary>
    public void Add(ScanPage page)
    {
        foreach (var record in page.Records)
        {
            _records.Add(record);
            _bytes += PageMerge.SizeOf(record, includeValue: true);
        }

        if (page.Next is { } next)
        {
            EndAt(next);
        }
    }

    /// <summary>The page. Ends the filling.</summary>
    public ScanReply Take()
    {
        _records.Sort((left, right) => _request.Compare(left.Key.Bytes.Span, right.Key.Bytes.Span));
        var page = ImmutableArray.CreateBuilder<StoreRecord>(Math.Min(_records.Count, _request.Limit));
        long bytes = 0;
        foreach (var record in _records)
        {
            bytes += PageMerge.SizeOf(record, includeValue: true);
            if (!IsInPage(record.Key.Bytes.Span))
            {
                break;
            }

            if (page.Count == _request.Limit || (bytes > _request.MaxBytes && page.Count > 0))
            {
                EndAt(record.Key.Bytes);
                break;
            }

            page.Add(record);
        }

        return new ScanReply(ReadStatus.Found, page.DrainToImmutable(), _bound);
    }

    private bool IsInPage(ReadOnlySpan<byte> key) => _bound is not { } bound || _request.Compare(key, bound.Span) < 0;

    private void EndAt(ReadOnlyMemory<byte> bound) => _bound = IsInPage(bound.Span) ? bound : _bound;

    private ScanRequest PageOf(Part part)
    {
        // Request slightly more than was selected, because new records between the selected keys also belong to the page.
        var bytes = Math.Clamp(part.Bytes + (part.Bytes / 8) + ByteSlack, 1, ScanRequest.MaxPageBytes);
        var limit = Math.Min(part.Count + RecordSlack, ScanRequest.MaxLimit);
        var (low, high) = _request.IsDescending ? (part.Last, part.First) : (part.First, part.Last);
        return new ScanRequest(_request.Namespace, default, low, KeyRange.SuccessorOf(high.Span), limit, (int)bytes, includeValues: true, _request.Consistency)
        {
            Moment = _request.Moment,
            IsDescending = _request.IsDescending,
        };
    }

    private sealed class Part(BucketId bucket, ReadOnlyMemory<byte> first)
    {
        public BucketId Bucket => bucket;

        public ReadOnlyMemory<byte> First => first;

        public int Count { get; private set; }

        public long Bytes { get; private set; }

        public ReadOnlyMemory<byte> Last { get; private set; }

        public void Add(StoreRecord record)
        {
            Last = record.Key.Bytes;
            Count++;
            Bytes += PageMerge.SizeOf(record, includeValue: true);
        }
    }
}
