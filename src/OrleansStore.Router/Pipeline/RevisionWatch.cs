using System.Runtime.CompilerServices;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Pipeline;

/// <summary>Starts a watch of one bucket at an exact revision.</summary>
/// <remarks>
/// Watches read a nearby replica, which may lag. So the leader is asked first for the current revision and the oldest one. The watch then neither delivers a
/// write that was acknowledged before it was opened from "now", nor overlooks an acknowledged compaction.
/// </remarks>
internal static class RevisionWatch
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether a request is for such a watch. A token takes precedence, because clients resume with the request that they began with.</summary>
    public static bool Handles(WatchRequest request) => request.From is null && (request.FromRevision != Revision.None || request.Progress is not null);

    public static void Validate(KeyspaceRouter router, WatchRequest request)
    {
        if (request.Initial)
        {
            throw new StoreException(ErrorCode.BadRequest, "A watch either starts at a revision or lists the current records first. Choose one of the two.");
        }

        router.Watches.RequireRevisions(request.Range);
    }

    /// <summary>Runs a watch that was validated and authorized.</summary>
    public static async IAsyncEnumerable<WatchEvent> RunAsync(
        KeyspaceRouter router, WatchRequest request, RequestContext context, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var range = request.Range;
        var scan = new ScanRequest(range.Namespace, range.CommonPrefix, range.Start, range.End, limit: 1, includeValues: false) { IncludeTotals = true };
        var page = await router.Scanner.ScanAsync(scan, context with { Timeout = ReadTimeout }, cancellationToken);
        var totals = page.Totals ?? throw new StoreException(
            page.Status == ReadStatus.Throttled ? ErrorCode.Throttled : ErrorCode.Unavailable,
            "The watch cannot start, because the leader of its bucket did not report the current revision in time.",
            isTransient: true);

        var from = request.FromRevision == Revision.None ? totals.Current.Next : request.FromRevision;
        if (from < totals.OldestWatch)
        {
            yield return new WatchEvent(WatchEventKind.Open) { Token = RevisionToken.Of(from), Revision = totals.Current };
            yield return new WatchEvent(WatchEventKind.Compacted)
            {
                Bucket = router.Watches.BucketOf(range),
                Oldest = totals.OldestWatch,
                Revision = totals.Current,
                Detail = $"Revision {from} is no longer in the history, which begins at {totals.OldestWatch}. Read the records again, and watch from there.",
            };
            yield break;
        }

        // The watch needs nothing up to this revision, even if the nearby replica has not reached it.
        var known = new Revision(Math.Min(from.Value - 1, totals.Current.Value));
        await foreach (var next in router.Watches.Open(request with { FromRevision = from }, cancellationToken))
        {
            yield return next.Kind switch
            {
                WatchEventKind.Open => next with { Revision = totals.Current },
                WatchEventKind.Progress when next.Revision < known => next with { Revision = known },
                _ => next,
            };
        }
    }
}
