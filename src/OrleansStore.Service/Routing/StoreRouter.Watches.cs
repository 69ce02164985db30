using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Service.Routing;

/// <content>Watches.</content>
public sealed partial class StoreRouter
{
    /// <inheritdoc/>
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, ClaimsPrincipal principal, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        Demand(principal, new AccessRequest(StoreAction.Watch, request.Range.Namespace, request.Prefix));
        if (_client.Changes is not { } changes)
        {
            throw new StoreException(ErrorCode.Unavailable, "This store cannot be watched.");
        }

        if (request.Range.IsEmpty)
        {
            throw new StoreException(ErrorCode.BadRequest, "No key can be in this range.");
        }

        var events = WithReadinessAsync(changes.WatchAsync(request, BucketsOf(_map, request), cancellationToken), cancellationToken);
        return request.IncludePrevious ? WithPreviousAsync(events, request.IncludeValues, cancellationToken) : events;
    }

    /// <summary>Adds to the end of an unavailable watch why this datacenter is not ready, for example because it was removed.</summary>
    private async IAsyncEnumerable<WatchEvent> WithReadinessAsync(
        IAsyncEnumerable<WatchEvent> events, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var each in events.WithCancellation(cancellationToken))
        {
            yield return each.Kind == WatchEventKind.Unavailable && NotReadyReason is { } reason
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
        await foreach (var told in events.WithCancellation(cancellationToken))
        {
            var whole = told.Changes?.ToWhole();
            if (whole?.Changes.Any(static change => change.LacksPrevious) == true)
            {
                yield return new WatchEvent(WatchEventKind.Compacted)
                {
                    Bucket = told.Bucket,
                    Oldest = whole.Revision.Next,
                    Detail = "The records before some changes are not known. Read the records, as with initial=true, and go on from there; or watch without the records before.",
                };
                yield break;
            }

            yield return whole is null ? told : told with { Changes = whole.Reduce(includeValues, includePrevious: true) };
        }
    }

    private static ImmutableArray<BucketId> BucketsOf(PlacementMap map, WatchRequest request) => request.Range.IsOneKey
        ? [map.BucketOf(request.Range.Namespace, request.Range.Start.Span)]
        : ScanRun.BucketsOf(map, new ScanRequest(request.Range.Namespace, request.Prefix));
}
