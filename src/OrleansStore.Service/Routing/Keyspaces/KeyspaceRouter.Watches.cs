using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using OrleansStore.Buckets.StateMachine;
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

        var events = WithReadinessAsync(changes.WatchAsync(request, BucketsOf(_map, request.Range), cancellationToken), cancellationToken);
        return request.IncludePrevious ? WithPreviousAsync(events, request.IncludeValues, cancellationToken) : events;
    }

    /// <summary>Returns the bucket of a range for which <see cref="RequireRevisionsAsync"/> has completed.</summary>
    public BucketId BucketOf(KeyRange range) => BucketsOf(_map, range)[0];

    /// <summary>Completes if requests can name revisions of a range: its keys share a bucket, and the store is at feature level 3.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.CrossBucket"/> or <see cref="ErrorCode.NotUpgraded"/>.</exception>
    public ValueTask RequireRevisionsAsync(KeyRange range, CancellationToken cancellationToken) => BucketsOf(_map, range).Length > 1
        ? throw new StoreException(
            ErrorCode.CrossBucket,
            "A revision belongs to one bucket, but these keys are spread over all buckets. " +
            "Name a partition key in braces, such as {cart-7}/, or use a keyspace with one bucket.")
        : RequireLevel3Async("Reading or watching a range by revision", cancellationToken);

    /// <summary>Completes if the store is at feature level 3.</summary>
    /// <param name="subject">The action that needs the level, as the start of a sentence.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotUpgraded"/>.</exception>
    public ValueTask RequireLevel3Async(string subject, CancellationToken cancellationToken) =>
        _client.FeatureFloor >= FeatureLevels.Restore ? default : LevelGate.RequireAsync(_status, _time, subject, cancellationToken);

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

    private static ImmutableArray<BucketId> BucketsOf(PlacementMap map, KeyRange range) => range.IsOneKey
        ? [map.BucketOf(range.Namespace, range.Start.Span)]
        : ScanRun.BucketsOf(map, new ScanRequest(range.Namespace, range.CommonPrefix));
}
