using System.Collections.Immutable;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Leases;

/// <summary>Keeps the leases of one keyspace alive, and collects their records from all buckets. Safe for concurrent use.</summary>
internal sealed class LeaseReader(RouterEnvironment environment, KeyspaceRoutes routes)
{
    // The number of buckets that one request queries at a time.
    private const int Parallelism = 16;

    /// <summary>Keeps many leases alive, with one request to each owning bucket.</summary>
    /// <returns>The time to live of each lease: zero if it has ended, and null if its bucket did not answer.</returns>
    public async ValueTask<ImmutableArray<TimeSpan?>> KeepAliveAsync(
        ImmutableArray<LeaseId> leases, RequestContext context, CancellationToken cancellationToken)
    {
        var times = new TimeSpan?[leases.Length];
        using var clock = environment.StartClock(context, cancellationToken);
        var parts = Enumerable.Range(0, leases.Length).GroupBy(index => routes.BucketOf(leases[index].Key))
            .SelectMany(static group => group.Chunk(LeaseId.MaxInKeepAliveKey), static (group, indexes) => (group.Key, indexes)).ToArray();
        var next = -1;
        await Task.WhenAll(Enumerable.Range(0, Math.Min(Parallelism, parts.Length)).Select(async _ =>
        {
            while (Interlocked.Increment(ref next) is var part && part < parts.Length)
            {
                await KeepAsync(parts[part].Key, parts[part].indexes);
            }
        }));
        return [.. times];

        async ValueTask KeepAsync(BucketId owner, int[] indexes)
        {
            var key = LeaseId.KeepAliveKeyOf([.. indexes.Select(index => leases[index])]);
            var answer = await environment.Caller.CallAsync(
                routes.ToLeader(owner), new ReadTracker(key, ReadConsistency.Linearizable, environment.Options), context, clock);
            if (answer.Status is not (ReadStatus.Found or ReadStatus.NotFound))
            {
                return;
            }

            // The answer for one lease is its record.
            var kept = answer.Record is not { } record ? new TimeSpan[indexes.Length]
                : indexes.Length == 1 ? [LeaseState.TimeToLiveOf(record.Value.Span)]
                : LeaseState.ReadKept(record, indexes.Length);
            for (var i = 0; i < indexes.Length; i++)
            {
                times[indexes[i]] = kept[i];
            }
        }
    }

    /// <summary>Adds the lease's records in other buckets to the state from its owning bucket.</summary>
    /// <returns>The combined state, or the result of a bucket that could not be read.</returns>
    public async ValueTask<ReadResult> DescribeAsync(LeaseId lease, ReadResult owner, RequestContext context, RequestClock clock)
    {
        var known = LeaseState.Of(owner.Record!);
        var (count, keys, bytes) = (known.KeyCount, known.Keys.ToBuilder(), known.Keys.Sum(static key => key.Bytes.Length));
        for (ReadOnlyMemory<byte>? start = ReadOnlyMemory<byte>.Empty; start is { } from;)
        {
            var request = new ScanRequest(NamespaceId.System, lease.BucketsPrefix.Bytes, from, limit: Parallelism, includeValues: false);
            var page = await environment.Caller.CallAsync(
                routes.ToLeader(routes.BucketOf(lease.Key)), new PageTracker(request, environment.Options), context, clock);
            if (page.Status != ReadStatus.Found)
            {
                return new ReadResult(page.Status, null, Revision.None, LogIndex.None) { RetryAfter = page.RetryAfter };
            }

            var answers = page.Records.Select(record => environment.Caller.CallAsync(
                routes.ToLeader(BucketOf(record.Key)), new ReadTracker(lease.StateKey, ReadConsistency.Linearizable, environment.Options),
                context, clock).AsTask()).ToArray();
            foreach (var answer in answers)
            {
                var part = await answer;
                if (part.Status is not (ReadStatus.Found or ReadStatus.NotFound))
                {
                    return part;
                }

                if (part.Record is { } record)
                {
                    var there = LeaseState.Of(record);
                    count += there.KeyCount;
                    keys.AddRange(there.Keys.TakeWhile(key => (bytes += key.Bytes.Length) <= LeaseState.MaxKeyBytes));
                }
            }

            start = page.Next;
        }

        keys.Sort();
        return owner with { Record = new LeaseState(known.TimeToLive, count, keys.ToImmutable()) { Remaining = known.Remaining }.InPlaceOf(owner.Record!) };

        static BucketId BucketOf(StoreKey reference) =>
            LeaseId.IsBucket(reference, out _, out var bucket) ? bucket : throw new CorruptionException("A bucket reference of a lease is malformed.");
    }
}
