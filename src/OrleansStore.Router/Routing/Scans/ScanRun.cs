using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing.Scans;

/// <summary>Reads one page over all buckets: first the keys of each, to see which records make the page, then the values of these.</summary>
/// <param name="map">The placement of the keys.</param>
/// <param name="request">The page that is wanted.</param>
/// <param name="parallelism">How many buckets are asked at a time.</param>
/// <param name="clock">The deadline of the request.</param>
/// <param name="isLost">Whether no replica of a bucket is reachable. An uncommitted scan, which salvages the remaining data, skips such buckets.</param>
/// <param name="readAsync">Reads a page of one bucket.</param>
internal sealed class ScanRun(
    PlacementMap map, ScanRequest request, int parallelism, RequestClock clock, Func<BucketId, bool> isLost,
    Func<BucketId, ScanRequest, ValueTask<ScanPage>> readAsync)
{
    private readonly Lock _lock = new();
    private readonly DeletedScan? _deleted = request.Moment.ShowsDeleted ? new DeletedScan(readAsync) : null;

    // The first page that was not served: the scan fails with it.
    private ScanPage? _failure;

    private delegate bool TakeWork(out BucketId bucket, out ScanRequest page);

    /// <summary>Reads as many buckets as it can first; null if each is read by itself.</summary>
    public SiloFanOut? Silos { get; init; }

    /// <summary>Reads the page.</summary>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public async ValueTask<ScanReply> RunAsync()
    {
        if (IsEmptyRange(request) && !request.IncludeTotals)
        {
            return new ScanReply(ReadStatus.Found, [], null);
        }

        var all = BucketsOf(map, request);
        var buckets = request.Consistency == ReadConsistency.Uncommitted ? all.RemoveAll(bucket => isLost(bucket)) : all;
        var reply = buckets.IsEmpty ? new ScanReply(ReadStatus.Unavailable, [], null)
            : Silos is { } silos && buckets.Length > 1 ? await CompleteAsync(await silos.ReadAsync(request, buckets))
            : await RunAsync(buckets);
        return reply with { LostBuckets = all.Length - buckets.Length, Gap = _deleted?.Gap };
    }

    private ValueTask<ScanPage> ReadAsync(BucketId bucket, ScanRequest page) => _deleted?.ReadAsync(bucket, page) ?? readAsync(bucket, page);

    /// <summary>Adds the buckets that the silos could not read.</summary>
    private async ValueTask<ScanReply> CompleteAsync(SiloPage read)
    {
        var page = read.Page;
        if (!read.Unread.IsEmpty)
        {
            var rest = await RunAsync(read.Unread, page.Next);
            if (rest.Status != ReadStatus.Found)
            {
                return rest;
            }

            page = PageMerge.Join(request, [page, page with { Records = rest.Records, Next = rest.Next, Totals = rest.Totals }]);
        }

        return new ScanReply(page.Status, page.Records, page.Next) { Totals = page.Totals };
    }

    private async ValueTask<ScanReply> RunAsync(ImmutableArray<BucketId> buckets, ReadOnlyMemory<byte>? bound = null)
    {
        // The one bucket of a growing keyspace must not report what the first doubling would take away.
        var hasRevision = buckets.Length == 1 && (!map.Grows || StaysTogether(map, request));
        if (hasRevision || (buckets.Length == 1 && !request.IncludeTotals))
        {
            var page = await ReadAsync(buckets[0], request);
            return new ScanReply(page.Status, page.Records, page.Next)
            {
                RetryAfter = page.RetryAfter,
                Revision = hasRevision ? page.Revision : Revision.None,
                Oldest = page.Oldest,
                Totals = page.Totals,
                CountedAt = page.Totals is null ? null : page.Revision,
            };
        }

        if (request.IncludeTotals)
        {
            return await CountAsync(new Queue<BucketId>(buckets));
        }

        if (request.Index is not null)
        {
            return await MergeAsync(new Queue<BucketId>(buckets));
        }

        var selection = new ScanSelection(request, buckets, bound) { SavesRounds = Silos?.AreNearWithDistantLeaders(buckets) == true };
        if (!await TryReadAsync(selection.TryTakeWork, selection.Add))
        {
            return Failed();
        }

        var selected = selection.Take();
        if (!selection.NeedsValues)
        {
            return new ScanReply(ReadStatus.Found, [.. selected.Select(each => each.Record)], selection.Bound);
        }

        var filling = new ScanFilling(request, selected, selection.Bound);
        return await TryReadAsync(filling.TryTakeWork, (_, page) => filling.Add(page)) ? filling.Take() : Failed();
    }

    private async ValueTask<ScanReply> CountAsync(Queue<BucketId> buckets)
    {
        var count = 0L;
        return await TryReadAsync(EachOf(buckets), (_, page) => count += page.Totals!.Value.Count)
            ? new ScanReply(ReadStatus.Found, [], null) { Totals = default(PageTotals) with { Count = count } }
            : Failed();
    }

    /// <summary>Reads a whole page from each bucket, because an entry and its document must be read at one instant.</summary>
    private async ValueTask<ScanReply> MergeAsync(Queue<BucketId> buckets)
    {
        var merged = PageMerge.Join(request, []);
        return await TryReadAsync(EachOf(buckets), (_, page) => merged = PageMerge.Join(request, [merged, page]))
            ? new ScanReply(ReadStatus.Found, merged.Records, merged.Next)
            : Failed();
    }

    private TakeWork EachOf(Queue<BucketId> buckets) => (out bucket, out page) =>
    {
        page = request;
        return buckets.TryDequeue(out bucket);
    };

    /// <summary>Whether no key can be in the range.</summary>
    internal static bool IsEmptyRange(ScanRequest request)
    {
        var start = request.Start.Span.SequenceCompareTo(request.Prefix.Span) > 0 ? request.Start.Span : request.Prefix.Span;
        return !request.End.IsEmpty && request.End.Span.SequenceCompareTo(start) <= 0;
    }

    /// <summary>Whether a range is in one bucket, and a keyspace that grows does not divide it either.</summary>
    /// <remarks>Only the keepers of files ask for ranges of contents. They ask for those of a bucket, and follow its splits themselves.</remarks>
    internal static bool StaysTogether(PlacementMap map, ScanRequest request) =>
        map.HasOneOrder || KeyHash.IsFixedBy(request.Namespace, request.Prefix.Span) || new KeyRange(request.Namespace, request.Start, request.End).IsOneKey
        || (request.Namespace == NamespaceId.Contents && BucketsOf(map, request).Length == 1);

    /// <summary>The buckets that may hold records of the range.</summary>
    internal static ImmutableArray<BucketId> BucketsOf(PlacementMap map, ScanRequest request)
    {
        // If the prefix contains a whole partition key, all its keys have the same first '{' and next '}', and so the same partition key. Otherwise the rest of
        // each key decides its bucket.
        var prefix = request.Prefix.Span;
        if (KeyHash.IsFixedBy(request.Namespace, prefix))
        {
            return [map.BucketOf(request.Namespace, prefix)];
        }

        if (new KeyRange(request.Namespace, request.Start, request.End).IsOneKey)
        {
            return [map.BucketOf(request.Namespace, request.Start.Span)];
        }

        return request.Namespace == NamespaceId.Contents
            ? ContentBucketsOf(map, KeyRange.Of(request.Namespace, request.Prefix, request.Start, request.End))
            : [.. map.Buckets];
    }

    private static ImmutableArray<BucketId> ContentBucketsOf(PlacementMap map, KeyRange range)
    {
        // During a doubling, each half of a bucket's hashes may have a bucket of its own.
        var count = map.Topology.SplitPlanOf(map.Keyspace).IsOpen ? new BucketCount(2 * map.BucketCount.Value) : map.BucketCount;
        var (first, last) = ContentRanges.BucketsOf(range, count);
        var keys = Enumerable.Range((int)first, (int)(last - first + 1))
            .Select(position => ContentKeys.Of(ContentKind.Block, FileHash.FirstBitsOf((uint)position, count)));
        return [.. keys.Select(key => map.BucketOf(key.Namespace, key.Bytes.Span)).Distinct().Order()];
    }

    private ScanReply Failed() => new(_failure!.Status, [], null) { RetryAfter = _failure.RetryAfter, Oldest = _failure.Oldest };

    private async ValueTask<bool> TryReadAsync(TakeWork take, Action<BucketId, ScanPage> add)
    {
        var workers = new Task[parallelism];
        for (var i = 0; i < workers.Length; i++)
        {
            workers[i] = WorkAsync(take, add);
        }

        await Task.WhenAll(workers);
        return _failure is null;
    }

    private async Task WorkAsync(TakeWork take, Action<BucketId, ScanPage> add)
    {
        while (TryTake(take, out var bucket, out var request))
        {
            var page = await ReadAsync(bucket, request);
            lock (_lock)
            {
                if (page.Status == ReadStatus.Found)
                {
                    add(bucket, page);
                    continue;
                }

                if (page.Status == ReadStatus.Compacted && _failure is null or { Status: ReadStatus.Compacted })
                {
                    // Read the other buckets too, so that the caller learns in one request from which time all of them have history.
                    _failure = _failure is null || page.Oldest.Time > _failure.Oldest.Time ? page : _failure;
                    continue;
                }

                _failure ??= page;
            }

            // Cancel the other reads. Do this outside the lock, because their continuations run synchronously.
            clock.End();
        }
    }

    private bool TryTake(TakeWork take, out BucketId bucket, out ScanRequest page)
    {
        lock (_lock)
        {
            if (_failure is null or { Status: ReadStatus.Compacted })
            {
                return take(out bucket, out page);
            }
        }

        bucket = default;
        page = null!;
        return false;
    }
}
