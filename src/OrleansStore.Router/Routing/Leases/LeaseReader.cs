using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Leases;

/// <summary>Keeps the leases of one keyspace alive, and collects their records from all buckets. Safe for concurrent use.</summary>
internal sealed class LeaseReader(RouterEnvironment environment, KeyspaceRoutes routes)
{
    // The number of buckets that are asked for their keys at a time. It keeps their answers within 32 MiB.
    private const int Parallelism = (32 << 20) / LeaseState.MaxKeyBytes;

    /// <summary>Keeps many leases alive, with one request to each owning bucket.</summary>
    /// <returns>The time to live of each lease: zero if it has ended, and null if its bucket did not answer.</returns>
    public async ValueTask<ImmutableArray<TimeSpan?>> KeepAliveAsync(
        ImmutableArray<LeaseId> leases, RequestContext context, CancellationToken cancellationToken)
    {
        var times = new TimeSpan?[leases.Length];
        using var clock = environment.StartClock(context, cancellationToken);
        var map = routes.Map;
        var parts = Enumerable.Range(0, leases.Length).GroupBy(index => OwnerOf(map, leases[index]))
            .SelectMany(static group => group.Chunk(LeaseId.MaxInKeepAliveKey), static (group, indexes) => (group.Key, indexes));
        await Task.WhenAll(parts.Select(part => routes.CoverAsync(map, part.Key, async (view, owner) =>
            Array.FindAll(part.indexes, index => OwnerOf(view, leases[index]) == owner) is { Length: > 0 } own && await TryKeepAsync(view, owner, own))));
        return [.. times];

        async ValueTask<bool> TryKeepAsync(PlacementMap view, BucketId owner, int[] indexes)
        {
            var key = LeaseId.KeepAliveKeyOf([.. indexes.Select(index => leases[index])]);
            var answer = await environment.Caller.CallAsync(
                routes.ToLeader(view, owner), new ReadTracker(key, ReadConsistency.Linearizable, environment.Options), context, clock);
            if (answer.Status is not (ReadStatus.Found or ReadStatus.NotFound))
            {
                return false;
            }

            // The answer for one lease is its record.
            var kept = answer.Record is not { } record ? new TimeSpan[indexes.Length]
                : indexes.Length == 1 ? [LeaseState.TimeToLiveOf(record.Value.Span)]
                : LeaseState.ReadKept(record, indexes.Length);
            for (var i = 0; i < indexes.Length; i++)
            {
                times[indexes[i]] = kept[i];
            }

            return true;
        }
    }

    /// <summary>Adds the lease's records in other buckets to the state from its owning bucket.</summary>
    /// <returns>The combined state, or the result of a bucket that could not be read.</returns>
    /// <exception cref="BucketSplitException">A bucket has split since the map, by which the owning bucket must have been read.</exception>
    public async ValueTask<ReadResult> DescribeAsync(PlacementMap map, LeaseId lease, ReadResult owner, RequestContext context, RequestClock clock)
    {
        var known = LeaseState.Of(owner.Record!);
        var (count, keys, bytes) = (known.KeyCount, known.Keys.ToBuilder(), known.Keys.Sum(static key => key.Bytes.Length));
        HashSet<BucketId> visited = [OwnerOf(map, lease)];
        var pages = new Queue<(BucketId Bucket, ReadOnlyMemory<byte> Start)>([(OwnerOf(map, lease), default)]);
        while (pages.TryDequeue(out var next))
        {
            var request = new ScanRequest(NamespaceId.System, lease.BucketsPrefix.Bytes, next.Start, limit: Parallelism, includeValues: false);
            var page = await environment.Caller.CallAsync(routes.ToLeader(map, next.Bucket), new PageTracker(request, environment.Options), context, clock);
            if (page.Status != ReadStatus.Found)
            {
                return new ReadResult(page.Status, null, Revision.None, LogIndex.None) { RetryAfter = page.RetryAfter };
            }

            var buckets = page.Records.Select(static record => BucketOf(record.Key)).Where(visited.Add).ToList();
            if (!buckets.TrueForAll(map.Contains))
            {
                // A child is registered whose topology has not arrived here yet.
                return new ReadResult(ReadStatus.Unavailable, null, Revision.None, LogIndex.None);
            }

            var answers = await Task.WhenAll(buckets.Select(bucket => environment.Caller.CallAsync(
                routes.ToLeader(map, bucket), new ReadTracker(lease.StateKey, ReadConsistency.Linearizable, environment.Options), context, clock).AsTask()));
            foreach (var part in answers)
            {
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

            // A bucket that has split has itself registered the children that took records of the lease.
            buckets.FindAll(bucket => map.RangeOf(bucket).Splits > 0).ForEach(bucket => pages.Enqueue((bucket, default)));
            if (page.Next is { } start)
            {
                pages.Enqueue((next.Bucket, start));
            }
        }

        keys.Sort();
        return owner with { Record = new LeaseState(known.TimeToLive, count, keys.ToImmutable()) { Remaining = known.Remaining }.InPlaceOf(owner.Record!) };

        static BucketId BucketOf(StoreKey reference) =>
            LeaseId.IsBucket(reference, out _, out var bucket) ? bucket : throw new CorruptionException("A bucket reference of a lease is malformed.");
    }

    private static BucketId OwnerOf(PlacementMap map, LeaseId lease) => map.BucketOf(NamespaceId.System, lease.Key.Bytes.Span);
}
