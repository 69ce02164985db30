using OrleansStore.Placement;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Reads;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Scans;

/// <summary>Starts the scans of one keyspace. Safe for concurrent use.</summary>
internal sealed class KeyspaceScanner(RouterEnvironment environment, KeyspaceRoutes routes, BucketReader reader)
{
    // The buckets that are read at a time if each read may cost a long round trip.
    private const int DistantParallelism = 256;

    // A caller's clock may be this far ahead of the local one.
    private static readonly TimeSpan MaxFuture = TimeSpan.FromSeconds(2);

    /// <summary>Reads one page of a scan.</summary>
    public ValueTask<ScanReply> ScanAsync(ScanRequest request, RequestContext context, CancellationToken cancellationToken) =>
        ScanAsync(request, admitAsync: null, context, cancellationToken);

    /// <summary>Reads one page of a scan, which may wait for its turn between the round trip that proves the replicas current and their reading.</summary>
    /// <param name="request">The page.</param>
    /// <param name="admitAsync">Waits for the turn. It returns the same scan with the page size that fits, or null to refuse it.</param>
    /// <param name="context">The caller.</param>
    /// <param name="cancellationToken">Ends the scan.</param>
    public async ValueTask<ScanReply> ScanAsync(
        ScanRequest request, Func<RequestContext, ValueTask<ScanRequest?>>? admitAsync, RequestContext context, CancellationToken cancellationToken)
    {
        using var clock = environment.StartClock(context, cancellationToken);

        // The first bucket that fails cancels the reads of the others.
        clock.StartTimer();
        var map = routes.Map;
        var silos = request is { Consistency: ReadConsistency.Linearizable, Moment.IsNow: true } && environment.Client.Scans is { } scans
            ? new SiloFanOut(environment.Client, scans, map, clock, context.Seen)
            : null;
        if (admitAsync is not null)
        {
            await (silos?.PrepareAsync(request, ScanRun.BucketsOf(map, request)) ?? Task.CompletedTask);
            if (await admitAsync(context.After(environment.Now - clock.Started)) is not { } admitted)
            {
                return new ScanReply(ReadStatus.Throttled, [], null) { RetryAfter = environment.Options.ThrottleDelay };
            }

            request = admitted;
        }

        // The pages of the buckets have few keys each, and their values together fit into the result. Groups, and values read with the keys, exceed that.
        var isBounded = request.Delimiter.IsEmpty && (silos is null || !request.IncludeValues || request.Namespace.HoldsFiles);
        var run = new ScanRun(
            map,
            request,
            isBounded && environment.Client.Distance > TimeSpan.Zero ? DistantParallelism : environment.ScanParallelism,
            clock,
            bucket => !environment.ReachesAnyReplica(map, bucket),
            (bucket, page) => ReadAcrossSplitsAsync(map, bucket, page, context, clock))
        {
            Silos = silos,
        };
        return await run.RunAsync();
    }

    /// <summary>Checks that a scan can be served at the moment that it names.</summary>
    /// <exception cref="StoreException">It cannot.</exception>
    public void CheckMoment(ScanRequest request)
    {
        if (request.Moment.IsNow)
        {
            return;
        }

        if (request.Consistency != ReadConsistency.Linearizable)
        {
            throw new StoreException(ErrorCode.BadRequest, "A read of the past must be linearizable, because only the leaders serve it.");
        }

        if (request.Moment.Time - environment.Wall > MaxFuture)
        {
            throw new StoreException(ErrorCode.BadRequest, $"The requested time {request.Moment.Time} is in the future.");
        }

        if (request.Moment.Revision != Revision.None && !ScanRun.StaysTogether(routes.Map, request))
        {
            throw new StoreException(
                ErrorCode.CrossBucket,
                "A revision belongs to one bucket, but these keys are spread over all buckets. " +
                "Read at a time instead, or name a partition key in braces, such as {cart-7}/.");
        }
    }

    /// <summary>Reads the keys that a map assigns to a bucket, from all buckets that have them now.</summary>
    /// <remarks>A scan that started again after each split might not finish before the doubling does.</remarks>
    private async ValueTask<ScanPage> ReadAcrossSplitsAsync(PlacementMap map, BucketId bucket, ScanRequest request, RequestContext context, RequestClock clock)
    {
        // The keys of one partition stay in one half, and their page must keep the revision of that half.
        var pages = await routes.CoverAsync(map, bucket, async (later, heir) =>
            later == map || ScanRun.BucketsOf(later, request).Contains(heir) ? await reader.ReadPageAsync(later, heir, request, context, clock) : null);
        return PageMerge.Join(request, [.. pages.OfType<ScanPage>()]);
    }
}
