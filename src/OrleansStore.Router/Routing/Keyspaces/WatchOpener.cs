using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Opens the watches of one keyspace at the engine's change source. Safe for concurrent use.</summary>
internal sealed class WatchOpener(RouterEnvironment environment, KeyspaceRoutes routes)
{
    public IAsyncEnumerable<WatchEvent> Open(WatchRequest request, CancellationToken cancellationToken)
    {
        if (environment.Client.Changes is not { } changes)
        {
            throw new StoreException(ErrorCode.Unavailable, "This store does not support watches.");
        }

        request = StaysTogether(request.Range) ? request : request with { FollowsAllBuckets = true };
        var events = WithReadinessAsync(changes.WatchAsync(request, BucketsOf(routes.Map, request.Range), cancellationToken), cancellationToken);
        return request.IncludePrevious ? WithPreviousAsync(events, request.IncludeValues, cancellationToken) : events;
    }

    /// <summary>Returns the bucket, or in a growing keyspace the slot, of a range that has passed <see cref="RequireRevisions"/>.</summary>
    public BucketId BucketOf(KeyRange range) => BucketsOf(routes.Map.Slots, range)[0];

    /// <summary>Checks that requests can name revisions of a range, because its keys share a bucket.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.CrossBucket"/>.</exception>
    public void RequireRevisions(KeyRange range)
    {
        if (!StaysTogether(range))
        {
            throw new StoreException(
                ErrorCode.CrossBucket,
                "A revision belongs to one bucket, but these keys are spread over all buckets. " +
                "Name a partition key in braces, such as {cart-7}/, or use a keyspace with one bucket.");
        }
    }

    /// <summary>If a watch ends as unavailable, adds the reason why this datacenter is not ready, such as its removal from the store.</summary>
    private async IAsyncEnumerable<WatchEvent> WithReadinessAsync(
        IAsyncEnumerable<WatchEvent> events, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var each in events.WithCancellation(cancellationToken))
        {
            yield return each.Kind == WatchEventKind.Unavailable && environment.Status.NotReadyReason is { } reason
                ? each with { Detail = $"{each.Detail} This datacenter is not ready: {reason}" }
                : each;
        }
    }

    /// <summary>
    /// Adds the previous records to events. Few watches need them, so events omit them by default, but they remain in the underlying changes.
    /// </summary>
    private static async IAsyncEnumerable<WatchEvent> WithPreviousAsync(
        IAsyncEnumerable<WatchEvent> events, bool includeValues, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var next in events.WithCancellation(cancellationToken))
        {
            var whole = next.Changes?.ToWhole();
            if (whole?.Changes.Any(static change => change.LacksPrevious) == true)
            {
                yield return new WatchEvent(WatchEventKind.Compacted)
                {
                    Bucket = next.Bucket,
                    Oldest = whole.Revision.Next,
                    Detail = "The previous records of some changes are no longer known. " +
                        "Read the current records, for example with initial=true, or watch without previous records.",
                };
                yield break;
            }

            yield return whole is null ? next : next with { Changes = whole.Reduce(includeValues, includePrevious: true) };
        }
    }

    private bool StaysTogether(KeyRange range) => range.IsOneKey || ScanRun.StaysTogether(routes.Map, new ScanRequest(range.Namespace, range.CommonPrefix));

    private static ImmutableArray<BucketId> BucketsOf(PlacementMap map, KeyRange range) => range.IsOneKey
        ? [map.BucketOf(range.Namespace, range.Start.Span)]
        : ScanRun.BucketsOf(map, new ScanRequest(range.Namespace, range.CommonPrefix));
}
