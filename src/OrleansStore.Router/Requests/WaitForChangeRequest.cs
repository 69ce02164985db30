using System.Collections.Immutable;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Waits until a key in one of some ranges changes after a revision. It returns at once if that has happened, or if the history cannot tell.</summary>
/// <remarks>Each range is a watch and counts towards their limit. The request holds no slot, and a write wakes it only if it changes one of its keys.</remarks>
/// <param name="ranges">1 to <see cref="MaxRanges"/> ranges, all in one bucket.</param>
/// <param name="after">The last revision that the caller has seen. It may be in the future, or below the compaction mark.</param>
/// <param name="wait">How long to wait: above 0 and at most <see cref="MaxWait"/>. The timeout of the context does not apply.</param>
internal sealed class WaitForChangeRequest(ImmutableArray<KeyRange> ranges, Revision after, TimeSpan wait) : StoreRequest<ChangeWait>
{
    public const int MaxRanges = 8;

    public static readonly TimeSpan MaxWait = TimeSpan.FromHours(1);

    // Boxed, because the supervision of the wait replaces it from another thread.
    private volatile object? _rights;

    /// <summary>Whether changes of keys that the caller may not read are ignored. Otherwise the caller needs the right for the whole ranges.</summary>
    public bool SkipsUnreadable { get; init; }

    // The time of a wait would distort the latencies of the metrics.
    public override string? OperationName => null;

    public override string AuditName => "watch";

    public override bool UsesRecords => true;

    public override bool MayWaitLong => true;

    public override void RequireEntry(AccessCheck access) => access.Client();

    public override async ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        if (ranges.IsDefaultOrEmpty || ranges.Length > MaxRanges || ranges.Any(static range => range.IsEmpty))
        {
            throw new ArgumentException($"A wait needs 1 to {MaxRanges} ranges, none of which may be empty.");
        }

        if (wait <= TimeSpan.Zero || wait > MaxWait)
        {
            throw new ArgumentOutOfRangeException(null, wait, $"The time to wait must be above 0 and at most {MaxWait}.");
        }

        foreach (var range in ranges)
        {
            router.Watches.RequireRevisions(range);
            if (router.Watches.BucketOf(range) != router.Watches.BucketOf(ranges[0]))
            {
                throw new StoreException(ErrorCode.CrossBucket, "A revision belongs to one bucket, so all ranges of a wait must be in the same bucket.");
            }
        }
    }

    public override void RequireAccess(AccessCheck access)
    {
        var rights = SkipsUnreadable ? access.Limits : null;
        _rights = rights;
        if (rights is not null)
        {
            access.InKeyspace();
        }

        foreach (var range in ranges.SelectMany(whole => rights?.ReadablePartsOf(whole) ?? [whole]))
        {
            access.Records(StoreAction.Watch, range);
        }
    }

    public override async ValueTask<ChangeWait> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(wait, router.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var outcomes = await Task.WhenAll(ranges.Select(range => WatchAsync(router, range, end)));
        cancellationToken.ThrowIfCancellationRequested();
        return outcomes.Min();
    }

    public override string StatusOf(ChangeWait result) => result.ToString();

    private bool IsVisible(WatchEvent change) =>
        _rights is not KeyspaceRights rights || change.Changes!.Changes.Any(each => rights.Covers(KeyRights.Read, each.Key.Bytes.Span));

    /// <summary>Waits for one range, and then ends the waits for the others.</summary>
    private async Task<ChangeWait> WatchAsync(KeyspaceRouter router, KeyRange range, CancellationTokenSource end)
    {
        var from = after.Value == ulong.MaxValue ? after : after.Next;
        var request = WatchRequest.ForRange(range.Namespace, default, range.Start, range.End) with { FromRevision = from };
        try
        {
            await foreach (var next in router.Watches.Open(request, end.Token))
            {
                if (next.Kind == WatchEventKind.Compacted || (next.Kind == WatchEventKind.Change && IsVisible(next)))
                {
                    return next.Kind == WatchEventKind.Change ? ChangeWait.Changed : ChangeWait.Unknown;
                }
            }

            return ChangeWait.Unavailable;
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            return ChangeWait.TimedOut;
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.Unavailable)
        {
            return ChangeWait.Unavailable;
        }
        finally
        {
#pragma warning disable CA1849 // CancelAsync would leave the scheduler for the thread pool.
            end.Cancel();
#pragma warning restore CA1849
        }
    }
}
