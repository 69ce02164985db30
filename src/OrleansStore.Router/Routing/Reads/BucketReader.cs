using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Leases;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Reads;

/// <summary>Reads one bucket of a keyspace, at its leader or at a nearby replica that is recent enough for the caller. Safe for concurrent use.</summary>
internal sealed class BucketReader(RouterEnvironment environment, KeyspaceRoutes routes, LeaseReader leases)
{
    private static readonly TimeSpan RenewalTimeout = TimeSpan.FromSeconds(5);

    // This record never exists. Reading it only returns the leader's applied index.
    private static readonly StoreKey PositionKey = new(NamespaceId.System, "position"u8.ToArray());

    private readonly LeaderPositions _leaderPositions = new();

    /// <summary>Reads a record. The state of a lease also lists its records in other buckets.</summary>
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    public async ValueTask<StoreReply<ReadResult>> ReadAsync(
        StoreKey key, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken)
    {
        using var clock = environment.StartClock(context, cancellationToken);
        while (true)
        {
            try
            {
                var map = routes.Map;
                var bucket = map.BucketOf(key.Namespace, key.Bytes.Span);
                var result = (context.PrefersNearby && key.Namespace == NamespaceId.Default ? await PeekAsync(map, bucket, key, context, clock) : null)
                    ?? await ReadAsync(map, bucket, key, consistency, context, clock);
                if (result.Status == ReadStatus.Found && key.Namespace == NamespaceId.System && LeaseId.IsState(key, out var lease))
                {
                    result = await leases.DescribeAsync(map, lease, result, context, clock);
                }

                return new(bucket, RequestId.None, result);
            }
            catch (BucketSplitException)
            {
                // The next plan knows the split.
            }
        }
    }

    /// <summary>Reads a page of a prefix that has a partition key, as one step of a request.</summary>
    public async ValueTask<ScanPage> ReadPartitionAsync(ScanRequest request, RequestContext context, RequestClock clock)
    {
        while (true)
        {
            try
            {
                var map = routes.Map;
                return await ReadPageAsync(map, map.BucketOf(request.Namespace, request.Prefix.Span), request, context, clock);
            }
            catch (BucketSplitException)
            {
                // The next plan knows the split.
            }
        }
    }

    /// <summary>Reads a key in a given bucket, as one step of a request.</summary>
    public ValueTask<ReadResult> ReadAsync(
        PlacementMap map, BucketId bucket, StoreKey key, ReadConsistency consistency, RequestContext context, RequestClock clock) =>
        consistency is ReadConsistency.Eventual or ReadConsistency.Bounded
            ? ReadNearbyAsync(map, bucket, key, consistency, context, clock)
            : environment.Caller.CallAsync(routes.PlanFor(map, bucket, consistency), Track(map, key, consistency), context, clock);

    /// <summary>Reads a page of one bucket, as one step of a request.</summary>
    public async ValueTask<ScanPage> ReadPageAsync(PlacementMap map, BucketId bucket, ScanRequest request, RequestContext context, RequestClock clock)
    {
        if (FindNeeded(map, bucket, request.Consistency, context) is { } needed)
        {
            var nearby = request.Consistency == ReadConsistency.Bounded ? request.At(ReadConsistency.Eventual) : request;
            var page = await environment.Caller.CallAsync(
                routes.PlanFor(map, bucket, nearby.Consistency), new PageTracker(nearby, environment.Options, needed), context, clock);
            if (page.Status != ReadStatus.NotLeader)
            {
                return page;
            }
        }

        var sentAt = environment.Now;
        var answer = await environment.Caller.CallAsync(
            routes.ToLeader(map, bucket), new PageTracker(request.At(ReadConsistency.Linearizable), environment.Options), context, clock);
        RecordLeaderPosition(bucket, request.Consistency, sentAt, answer.Status, answer.AppliedIndex);
        return answer;
    }

    /// <summary>Wakes a bucket, and returns whether a leader has confirmed that it has a majority.</summary>
    public async ValueTask<bool> TryReachLeaderAsync(BucketId bucket, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var context = new RequestContext(timeout, InternalPrincipal.Store);
        using var clock = environment.StartClock(context, cancellationToken);
        return routes.Map is var map && map.Contains(bucket)
            && (await ReadPositionsAsync(map, bucket, ReadConsistency.Linearizable, context, clock))[0].Status == ReadStatus.NotFound;
    }

    private async ValueTask<ReadResult?> PeekAsync(PlacementMap map, BucketId bucket, StoreKey key, RequestContext context, RequestClock clock)
    {
        // With a position, the replica refuses the key of a prepared transaction, which is often the caller's own last one.
        var read = new ReadRequest(key, ReadConsistency.Eventual, clock.LastAttempt) { After = LogIndex.None.Next };
        var reply = await environment.Caller.PeekAsync(routes.ToLeader(map, bucket), read, context, clock);
        return reply.Read is { Status: ReadStatus.Found or ReadStatus.NotFound } ? reply.Read : null;
    }

    /// <summary>Reads at a nearby replica, and falls back to the leader if that replica is not known to be recent enough.</summary>
    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    private async ValueTask<ReadResult> ReadNearbyAsync(
        PlacementMap map, BucketId bucket, StoreKey key, ReadConsistency consistency, RequestContext context, RequestClock clock)
    {
        if (FindNeeded(map, bucket, consistency, context) is { } needed)
        {
            var tracker = new ReadTracker(key, ReadConsistency.Eventual, environment.Options, needed);
            var result = await environment.Caller.CallAsync(routes.PlanFor(map, bucket, ReadConsistency.Eventual), tracker, context, clock);
            if (result.Status != ReadStatus.NotLeader)
            {
                return result;
            }
        }

        var sentAt = environment.Now;
        var answer = await environment.Caller.CallAsync(
            routes.ToLeader(map, bucket), new ReadTracker(key, ReadConsistency.Linearizable, environment.Options), context, clock);
        RecordLeaderPosition(bucket, consistency, sentAt, answer.Status, answer.AppliedIndex);
        return answer;
    }

    /// <summary>Finds the index that a replica must have applied to serve a read.</summary>
    /// <returns><see cref="LogIndex.None"/> if there is no minimum; null if the read must go to the leader.</returns>
    private LogIndex? FindNeeded(PlacementMap map, BucketId bucket, ReadConsistency consistency, RequestContext context)
    {
        if (consistency is not (ReadConsistency.Eventual or ReadConsistency.Bounded))
        {
            return LogIndex.None;
        }

        var seen = context.Seen is { } position ? position.Find(bucket, map.RangeOf(bucket).Bits) : LogIndex.None;
        if (seen is null || consistency == ReadConsistency.Eventual)
        {
            return seen;
        }

        var recent = _leaderPositions.Find(bucket, environment.Now, context.MaxStaleness, out var isRenewalDue);
        if (isRenewalDue)
        {
            // Not awaited. If the refresh fails, a later read asks the leader itself.
            _ = RenewAsync(map, bucket);
        }

        return recent > seen ? recent : recent is null ? null : seen;
    }

    // In a keyspace with one bucket, the revision of a read is that of the keyspace, which the etcd and Consul fronts report.
    private ReadTracker Track(PlacementMap map, StoreKey key, ReadConsistency consistency) => new(key, consistency, environment.Options)
    {
        IgnoresOtherKeys = !map.HasOneOrder,
    };

    private void RecordLeaderPosition(BucketId bucket, ReadConsistency consistency, MonotonicTime sentAt, ReadStatus status, LogIndex applied)
    {
        if (consistency == ReadConsistency.Bounded && status is ReadStatus.Found or ReadStatus.NotFound && applied != LogIndex.None)
        {
            _leaderPositions.Note(bucket, sentAt, applied);
        }
    }

    /// <summary>Refreshes the leader's position before it expires, so that bounded reads need not wait for the leader.</summary>
    private async Task RenewAsync(PlacementMap map, BucketId bucket)
    {
        var context = new RequestContext(RenewalTimeout, InternalPrincipal.Store);
        using var clock = environment.StartClock(context, CancellationToken.None);
        await ReadPositionsAsync(map, bucket, ReadConsistency.Bounded, context, clock);
    }

    private Task<ReadResult[]> ReadPositionsAsync(PlacementMap map, BucketId bucket, ReadConsistency consistency, RequestContext context, RequestClock clock) =>
        routes.CoverAsync(map, bucket, (view, heir) => ReadAsync(view, heir, PositionKey, consistency, context, clock).AsTask());
}
