using System.Runtime.CompilerServices;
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

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> ReadAsync(
        PlacementMap map, BucketId bucket, StoreKey key, ReadConsistency consistency, RequestContext context, RequestClock clock)
    {
        if (FindNeeded(map, bucket, consistency, context) is { } needed)
        {
            var nearby = consistency == ReadConsistency.Bounded ? ReadConsistency.Eventual : consistency;
            var result = await _caller.CallAsync(PlanFor(map, bucket, nearby), new ReadFate(key, nearby, _options, needed), context, clock);
            if (result.Status != ReadStatus.NotLeader)
            {
                return result;
            }
        }

        var askedAt = _client.Now;
        var answer = await _caller.CallAsync(
            PlanFor(map, bucket, ReadConsistency.Linearizable), new ReadFate(key, ReadConsistency.Linearizable, _options), context, clock);
        NoteLeader(bucket, consistency, askedAt, answer.Status, answer.AppliedIndex);
        return answer;
    }

    private async ValueTask<ScanPage> ReadPageAsync(PlacementMap map, BucketId bucket, ScanRequest request, RequestContext context, RequestClock clock)
    {
        if (FindNeeded(map, bucket, request.Consistency, context) is { } needed)
        {
            var nearby = request.Consistency == ReadConsistency.Bounded ? request.At(ReadConsistency.Eventual) : request;
            var page = await _caller.CallAsync(PlanFor(map, bucket, nearby.Consistency), new PageFate(nearby, _options, needed), context, clock);
            if (page.Status != ReadStatus.NotLeader)
            {
                return page;
            }
        }

        var askedAt = _client.Now;
        var answer = await _caller.CallAsync(
            PlanFor(map, bucket, ReadConsistency.Linearizable), new PageFate(request.At(ReadConsistency.Linearizable), _options), context, clock);
        NoteLeader(bucket, request.Consistency, askedAt, answer.Status, answer.AppliedIndex);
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

        var young = _leaderPositions.Find(bucket, _client.Now, context.MaxStaleness, out var isRenewalDue);
        if (isRenewalDue)
        {
            // Not awaited. If the refresh fails, a later read asks the leader itself.
            _ = RenewAsync(map, bucket);
        }

        return young > seen ? young : young is null ? null : seen;
    }

    private void NoteLeader(BucketId bucket, ReadConsistency consistency, MonotonicTime askedAt, ReadStatus status, LogIndex applied)
    {
        if (consistency == ReadConsistency.Bounded && status is ReadStatus.Found or ReadStatus.NotFound && applied != LogIndex.None)
        {
            _leaderPositions.Note(bucket, askedAt, applied);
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
