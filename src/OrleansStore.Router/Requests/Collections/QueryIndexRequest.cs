using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Indexes;

namespace OrleansStore.Service.Requests.Collections;

/// <summary>Reads a page of an index, counts its matches, or looks up a unique value.</summary>
internal sealed class QueryIndexRequest(string name, IndexQuery query) : CollectionRequestBase<IndexPage>(name)
{
    /// <summary>A page ends with the document that would take it beyond this size.</summary>
    public const int MaxPageBytes = 1024 * 1024;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(20);

    /// <summary>Reserves the memory for a page of up to the given size, and returns the size that fits. Lookups and counts do not call it.</summary>
    public Func<int, int>? ReservePage { get; init; }

    public override string AuditName => "query";

    public override void RequireAccess(AccessCheck access) => access.Records(StoreAction.Scan, NamespaceId.Default, CollectionName.DocumentsOf(NameBytes.Span));

    protected override async ValueTask<IndexPage> RunAsync(CancellationToken cancellationToken)
    {
        if (Router.Indexes.FindReady(Name, query.Index) is { } known && TryPlan(known) is { } plan && await TryRunAsync(plan, cancellationToken) is { } page)
        {
            return page;
        }

        while (true)
        {
            var build = await LoadReadyAsync(query.Index, cancellationToken);
            Router.Indexes.NoteReady(Name, build);
            if (await TryRunAsync(new QueryPlan(NameBytes, build, query), cancellationToken) is { } result)
            {
                return result;
            }

            await PauseAsync(RetryDelay, cancellationToken);
        }
    }

    /// <summary>Returns null if the query does not fit a build, which may have been replaced by one that it fits.</summary>
    private QueryPlan? TryPlan(IndexBuild build)
    {
        try
        {
            return new QueryPlan(NameBytes, build, query);
        }
        catch (StoreException)
        {
            return null;
        }
    }

    /// <returns>Null if a bucket no longer serves the build.</returns>
    private async ValueTask<IndexPage?> TryRunAsync(QueryPlan plan, CancellationToken cancellationToken)
    {
        if (plan.IsLookup)
        {
            var lookup = await Router.Service.ExecuteAsync(new LookupRequest(plan.Scan, query.IsGuarded), Own, cancellationToken);
            return lookup.Status == ReadStatus.Found ? lookup.Page : lookup.Status == ReadStatus.NotReached ? null : throw RecordFailures.Of(lookup.Status);
        }

        if (!query.Counts)
        {
            return await TryScanAsync(plan.Scan, query.Limit, cancellationToken) is { } page
                ? new IndexPage(LookupRequest.DocumentsOf(NameBytes, page.Records), page.Next is { } next ? plan.CursorAt(next.Span) : null)
                : null;
        }

        var (scan, count) = (plan.Scan, 0L);
        while (await TryScanAsync(scan, ScanRequest.MaxLimit, cancellationToken, countsEntries: plan.CountsEntries) is { } part)
        {
            count += part.Totals?.Count ?? part.Records.Length;
            if (part.Next is not { } next)
            {
                return new IndexPage([], Cursor: null) { Count = count };
            }

            scan = scan with { From = next };
        }

        return null;
    }

    private async ValueTask<ScanReply?> TryScanAsync(IndexScan scan, int limit, CancellationToken cancellationToken, bool countsEntries = false)
    {
        var bytes = query.Counts || ReservePage is null ? MaxPageBytes : ReservePage(MaxPageBytes);
        var request = new ScanRequest(NamespaceId.Default, CollectionName.DocumentsOf(NameBytes.Span), default, default, limit, bytes, !query.Counts)
        {
            Index = scan,
            IsDescending = query.IsDescending,
            IncludeTotals = countsEntries,
        };
        var reply = await Router.Service.ScanAsync(request, Own, cancellationToken);
        return reply.Status == ReadStatus.Found ? reply : reply.Status == ReadStatus.NotReached ? null : throw RecordFailures.Of(reply.Status);
    }
}
