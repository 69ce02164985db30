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

    public ReadConsistency Consistency { get; init; } = ReadConsistency.Linearizable;

    public override string AuditName => "query";

    public override void RequireAccess(AccessCheck access) =>
        access.At(Consistency).Records(StoreAction.Scan, NamespaceId.Default, CollectionName.DocumentsOf(NameBytes.Span));

    protected override async ValueTask<IndexPage> RunAsync(CancellationToken cancellationToken)
    {
        Validate();
        var page = await ReadAsync(cancellationToken);
        query.Version?.RequireCompatible(page.Documents);
        return page;
    }

    private async ValueTask<IndexPage> ReadAsync(CancellationToken cancellationToken)
    {
        if (Router.Indexes.FindReady(Name, query.Index) is { } known && (known.Versions is not null || query.Version?.Number is not > 1)
            && TryPlan(known.Build) is { } plan && await TryRunAsync(plan, known.Versions, cancellationToken) is { } page)
        {
            return page;
        }

        while (true)
        {
            var index = await LoadReadyAsync(query.Index, Consistency, cancellationToken);
            RequireUsable(index);
            if (index.Versions is null or { Phase: IndexPhase.Ready })
            {
                Router.Indexes.NoteReady(Name, index);
            }

            if (await TryRunAsync(Plan(index.Build), index.Versions, cancellationToken) is { } result)
            {
                return result;
            }

            await PauseAsync(RetryDelay, cancellationToken);
        }
    }

    private void Validate()
    {
        var mistake = Consistency == ReadConsistency.Uncommitted ? "Uncommitted documents cannot be queried. Use the consistency eventual."
            : query.IsGuarded && Consistency != ReadConsistency.Linearizable ? "A query with a guard must be linearizable."
            : query.Version is var (number, oldest) && (oldest < 1 || oldest > number) ? "'compatibleWith' is from 1 to the version of the query."
            : null;
        if (mistake is not null)
        {
            throw IndexJson.Invalid(mistake);
        }
    }

    /// <summary>Requires an index of versions that has every document which is incompatible with the reader.</summary>
    private void RequireUsable(ReadyIndex index)
    {
        var phase = index.Versions?.Phase;
        if (query.Version is not { } reader)
        {
            _ = index.Build.Phase == IndexPhase.Ready ? true : throw CollectionSchema.NotReady(Name, query.Index, index.Build.Phase);
        }
        else if (phase is null && reader.Number > 1)
        {
            throw new StoreException(
                ErrorCode.NotFound, $"The collection '{Name}' does not track the versions of its documents. Put it with \"versions\":true.");
        }
        else if (phase == IndexPhase.Failed || (phase == IndexPhase.Building && reader.CompatibleWith > 1))
        {
            // Without older incompatible versions, a running build is enough. Newer programs write only after they have declared it.
            throw CollectionSchema.NotReady(Name, DocumentVersion.IndexName, phase.Value);
        }
    }

    private QueryPlan Plan(IndexBuild build) => new(NameBytes, build, query, Router.Environment.KnowsDocumentVersions);

    /// <summary>Returns null if the query does not fit a build, which may have been replaced by one that it fits.</summary>
    private QueryPlan? TryPlan(IndexBuild build)
    {
        try
        {
            return Plan(build);
        }
        catch (StoreException)
        {
            return null;
        }
    }

    /// <returns>Null if a bucket no longer serves one of the builds.</returns>
    private async ValueTask<IndexPage?> TryRunAsync(QueryPlan plan, IndexBuild? versions, CancellationToken cancellationToken)
    {
        if (query.Version is not { } reader || versions is null)
        {
            return await TryReadAsync(plan, plan.Scan with { ExpectsNoVersions = query.Version is not null }, cancellationToken);
        }

        // A document that stays unchanged during the query is seen whenever the check runs, and the results are checked afterwards.
        var check = new VersionCheck(Name, versions, reader, FindLastAsync).TryRunAsync();
        var page = TryReadAsync(plan, plan.Scan, cancellationToken).AsTask();
        await Task.WhenAll(check, page);
        return await check ? await page : null;

        Task<ScanReply?> FindLastAsync(IndexScan scan) => TryScanAsync(RequestOf(scan, limit: 1, MaxPageBytes, isDescending: true), cancellationToken);
    }

    private async ValueTask<IndexPage?> TryReadAsync(QueryPlan plan, IndexScan scan, CancellationToken cancellationToken)
    {
        // A claim and its holder are in different buckets, whose nearest replicas need not agree. Weaker reads therefore scan the entries.
        if (plan.IsLookup && Consistency == ReadConsistency.Linearizable)
        {
            var lookup = await Router.Service.ExecuteAsync(new LookupRequest(scan, query.IsGuarded), Own, cancellationToken);
            return lookup.Status == ReadStatus.Found ? lookup.Page : lookup.Status == ReadStatus.NotReached ? null : throw RecordFailures.Of(lookup.Status);
        }

        if (query.Counts)
        {
            return await TryCountAsync(plan, scan, cancellationToken);
        }

        var bytes = ReservePage?.Invoke(MaxPageBytes) ?? MaxPageBytes;
        if (await TryScanAsync(RequestOf(scan, query.Limit, bytes, query.IsDescending), cancellationToken) is not { } page)
        {
            return null;
        }

        plan.RequireDecided(page.Records);
        return new IndexPage(LookupRequest.DocumentsOf(NameBytes, page.Records), page.Next is { } next ? plan.CursorAt(next.Span) : null);
    }

    private async ValueTask<IndexPage?> TryCountAsync(QueryPlan plan, IndexScan scan, CancellationToken cancellationToken)
    {
        var count = 0L;
        while (await TryScanAsync(RequestOf(scan, ScanRequest.MaxLimit, bytes: null, countsEntries: plan.CountsEntries), cancellationToken) is { } part)
        {
            plan.RequireDecided(part.Records);
            count += part.Totals?.Count ?? part.Records.Length;
            if (part.Next is not { } next)
            {
                return new IndexPage([], Cursor: null) { Count = count };
            }

            scan = scan with { From = next };
        }

        return null;
    }

    /// <summary>Returns the request for a page of up to this size, or without the documents if that is null.</summary>
    private ScanRequest RequestOf(IndexScan scan, int limit, int? bytes, bool isDescending = false, bool countsEntries = false) =>
        new(NamespaceId.Default, CollectionName.DocumentsOf(NameBytes.Span), default, default, limit, bytes ?? MaxPageBytes, bytes is not null, Consistency)
        {
            Index = scan,
            IsDescending = isDescending,
            IncludeTotals = countsEntries,
        };

    private async Task<ScanReply?> TryScanAsync(ScanRequest request, CancellationToken cancellationToken)
    {
        var reply = await Router.Service.ScanAsync(request, Own, cancellationToken);
        return reply.Status == ReadStatus.Found ? reply : reply.Status == ReadStatus.NotReached ? null : throw RecordFailures.Of(reply.Status);
    }
}
