using System.Runtime.CompilerServices;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Reads one bucket, at its leader or at a nearby replica that is recent enough for the caller.</content>
internal sealed partial class KeyspaceRouter
{
    private static readonly TimeSpan RenewalTimeout = TimeSpan.FromSeconds(5);

    // This record never exists. Reading it only returns the leader's applied index.
    private static readonly StoreKey PositionKey = new(NamespaceId.System, "position"u8.ToArray());

    private readonly LeaderPositions _leaderPositions = new();

    public bool IsReachable(DatacenterId datacenter) => _client.IsReachable(datacenter);

    /// <summary>Sends one request of the store to one replica of any keyspace. The reply is empty if the replica did not answer.</summary>
    public async ValueTask<BucketReply> AskReplicaAsync(DatacenterId datacenter, BucketId bucket, BucketRequest request, CancellationToken cancellationToken) =>
        (await _client.CallAsync(datacenter, bucket, request, new RequestContext(request.Deadline - Now, InternalPrincipal.Store), cancellationToken)).Reply;

    /// <summary>Wakes a bucket of any keyspace, and returns whether a leader has confirmed that it has a majority. Call it on the default router.</summary>
    public async ValueTask<bool> TryReachLeaderAsync(BucketId bucket, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if ((bucket.Keyspace == KeyspaceId.Default ? this : FindKeyspace(bucket.Keyspace)) is not { } router)
        {
            return false;
        }

        var context = new RequestContext(timeout, InternalPrincipal.Store);
        using var clock = StartClock(_client.Now, context, cancellationToken);
        return (await router.ReadAsync(router._map, bucket, PositionKey, ReadConsistency.Linearizable, context, clock)).Status == ReadStatus.NotFound;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> ReadAsync(
        PlacementMap map, BucketId bucket, StoreKey key, ReadConsistency consistency, RequestContext context, RequestClock clock)
    {
        if (FindNeeded(map, bucket, consistency, context) is { } needed)
        {
            var nearby = consistency == ReadConsistency.Bounded ? ReadConsistency.Eventual : consistency;
            var result = await _caller.CallAsync(PlanFor(map, bucket, nearby), new ReadTracker(key, nearby, _options, needed), context, clock);
            if (result.Status != ReadStatus.NotLeader)
            {
                return result;
            }
        }

        var sentAt = _client.Now;
        var answer = await _caller.CallAsync(
            PlanFor(map, bucket, ReadConsistency.Linearizable), new ReadTracker(key, ReadConsistency.Linearizable, _options), context, clock);
        RecordLeaderPosition(bucket, consistency, sentAt, answer.Status, answer.AppliedIndex);
        return answer;
    }

    private async ValueTask<ScanPage> ReadPageAsync(PlacementMap map, BucketId bucket, ScanRequest request, RequestContext context, RequestClock clock)
    {
        if (FindNeeded(map, bucket, request.Consistency, context) is { } needed)
        {
            var nearby = request.Consistency == ReadConsistency.Bounded ? request.At(ReadConsistency.Eventual) : request;
            var page = await _caller.CallAsync(PlanFor(map, bucket, nearby.Consistency), new PageTracker(nearby, _options, needed), context, clock);
            if (page.Status != ReadStatus.NotLeader)
            {
                return page;
            }
        }

        var sentAt = _client.Now;
        var answer = await _caller.CallAsync(
            PlanFor(map, bucket, ReadConsistency.Linearizable), new PageTracker(request.At(ReadConsistency.Linearizable), _options), context, clock);
        RecordLeaderPosition(bucket, request.Consistency, sentAt, answer.Status, answer.AppliedIndex);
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

        var seen = context.Seen is { } position ? position.Find(bucket) : LogIndex.None;
        if (seen is null || consistency == ReadConsistency.Eventual)
        {
            return seen;
        }

        var recent = _leaderPositions.Find(bucket, _client.Now, context.MaxStaleness, out var isRenewalDue);
        if (isRenewalDue)
        {
            // Not awaited. If the refresh fails, a later read asks the leader itself.
            _ = RenewAsync(map, bucket);
        }

        return recent > seen ? recent : recent is null ? null : seen;
    }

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
        using var clock = StartClock(_client.Now, context, CancellationToken.None);
        await ReadAsync(map, bucket, PositionKey, ReadConsistency.Bounded, context, clock);
    }
}
