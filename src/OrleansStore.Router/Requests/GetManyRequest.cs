using System.Collections.Immutable;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Reads many records of the default namespace linearizably, with one query for each bucket. They need not be from one instant.</summary>
/// <remarks>A key has no result if a limit or a split kept it from being read. The caller can then use a <see cref="GetRequest"/>.</remarks>
/// <param name="keys">The keys.</param>
/// <param name="maxBytes">The results end with the value that exceeds this total size.</param>
internal sealed class GetManyRequest(ImmutableArray<StoreKey> keys, int maxBytes) : DataRequest<ReadResult?[]>
{
    private const int Samples = 8;

    private readonly ReadResult?[] _results = new ReadResult?[keys.Length];
    private long _bytes;

    public override string OperationName => "read";

    protected override (WorkKind Kind, int Cost) Work => (WorkKind.Range, 1);

    public override void RequireAccess(AccessCheck access)
    {
        foreach (var key in keys)
        {
            access.Record(StoreAction.Read, key);
        }
    }

    public override async ValueTask<ReadResult?[]> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        using var clock = router.Environment.StartClock(context, cancellationToken);
        var count = await EstimateFittingKeysAsync(router, context, cancellationToken);
        var map = router.Map;
        var groups = Enumerable.Range(0, count).TakeWhile(index => router.Quotas.TryTake(keys[index].Namespace, needsLeader: true))
            .GroupBy(index => map.BucketOf(keys[index].Namespace, keys[index].Bytes.Span))
            .SelectMany(static bucket => bucket.Chunk(StoreLimits.MaxOperations), static (bucket, indexes) => (Bucket: bucket.Key, Indexes: indexes))
            .ToArray();
        await router.Environment.FanOut.ForEachAsync(groups.Length, async group =>
        {
            var (bucket, indexes) = groups[group];
            var query = new QueryTracker(new Transaction([], [.. indexes.Select(index => Operation.Get(keys[index]))]), since: null, router.Options);
            try
            {
                Record(indexes, await router.Environment.Caller.CallAsync(router.Routes.ToLeader(map, bucket), query, context, clock));
            }
            catch (BucketSplitException)
            {
                // The keys stay without results, so the caller reads them under the new map.
            }
        });
        return _results;
    }

    public override string StatusOf(ReadResult?[] result) =>
        Enum.GetName(Array.Find(result, static each => each?.Status is ReadStatus.Unavailable or ReadStatus.Throttled)?.Status ?? ReadStatus.Found)!;

    protected override ReadResult?[] Throttled(KeyspaceRouter router) => _results;

    /// <summary>Samples values at the nearest replicas, because the queries would otherwise fetch up to a thousand times more than fits.</summary>
    private async Task<int> EstimateFittingKeysAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var brief = context with { Timeout = context.Timeout / 10, Seen = null };
        var replies = await Task.WhenAll(Enumerable.Range(0, Samples).Select(sample =>
            router.Reader.ReadAsync(keys[sample * keys.Length / Samples], ReadConsistency.Eventual, brief, cancellationToken).AsTask()));
        var meanBytes = 1 + replies.Average(static reply => reply.Result.Record?.Value.Length ?? 0);

        // The margin makes it unlikely that a second round is needed.
        return (int)Math.Clamp(2 * (maxBytes / meanBytes), 1, keys.Length);
    }

    private void Record(int[] indexes, WriteResult answer)
    {
        for (var i = 0; i < indexes.Length; i++)
        {
            if (answer.Status is WriteStatus.Throttled or WriteStatus.Unavailable)
            {
                var status = answer.Status == WriteStatus.Throttled ? ReadStatus.Throttled : ReadStatus.Unavailable;
                _results[indexes[i]] = new ReadResult(status, null, Revision.None, LogIndex.None) { RetryAfter = answer.RetryAfter };
            }
            else if (answer.Status == WriteStatus.Applied && !answer.Steps[i].HasMore && Interlocked.Read(ref _bytes) <= maxBytes)
            {
                var record = answer.Steps[i].Records.FirstOrDefault();
                Interlocked.Add(ref _bytes, record?.Value.Length ?? 0);
                _results[indexes[i]] = new ReadResult(record is null ? ReadStatus.NotFound : ReadStatus.Found, record, answer.Revision, LogIndex.None);
            }
        }
    }
}
