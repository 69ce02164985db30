using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Watches.</content>
internal sealed partial class KeyspaceRouter
{
    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchRequest request, CancellationToken cancellationToken)
    {
        if (_client.Changes is not { } changes)
        {
            throw new StoreException(ErrorCode.Unavailable, "This store does not support watches.");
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
            yield return each.Kind == WatchEventKind.Unavailable && _status.NotReadyReason is { } reason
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

    private static ImmutableArray<BucketId> BucketsOf(PlacementMap map, WatchRequest request) => request.Range.IsOneKey
        ? [map.BucketOf(request.Range.Namespace, request.Range.Start.Span)]
        : ScanRun.BucketsOf(map, new ScanRequest(request.Range.Namespace, request.Prefix));
}
