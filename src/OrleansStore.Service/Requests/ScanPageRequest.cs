using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Reads a page of records in key order.</summary>
internal sealed class ScanPageRequest(ScanRequest scan) : DataRequest<ScanReply>
{
    /// <summary>Reserves memory once the request has its turn, and returns the same scan with the page size that fits. A waiting one thus holds none.</summary>
    public Func<ScanRequest>? Reserve { get; init; }

    /// <summary>Whether the store sends this scan to one bucket, and limits the number of such scans itself. It then takes no scan slot.</summary>
    public bool IsPaced { get; init; }

    public override string OperationName => "scan";

    // The blocks of one file are in one bucket.
    protected override (WorkKind Kind, int Cost) Work => (
        IsPaced || (scan.Namespace == NamespaceId.Contents && KeyHash.IsFixedBy(scan.Namespace, scan.Prefix.Span)) ? WorkKind.FileStep : WorkKind.Scan, 1);

    public override async ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(scan);
        await base.ValidateAsync(router, context, cancellationToken);
        router.Scanner.CheckMoment(scan);
        if (scan.IsDescending)
        {
            await router.Environment.RequireLevel6Async("A list in descending order", cancellationToken);
        }
        else if (scan.Namespace.BelongsToFiles || !scan.Delimiter.IsEmpty)
        {
            await router.RequireFilesAsync(cancellationToken);
        }
        else if (scan.IncludeTotals)
        {
            await router.RequireLevel3Async("Counting records", cancellationToken);
        }
    }

    public override void RequireAccess(AccessCheck access) =>
        access.At(scan.Consistency).Records(StoreAction.Scan, scan.Namespace, scan.Prefix, scan.Start, scan.End);

    public override ValueTask<ScanReply> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Scanner.ScanAsync(Begin(), context, cancellationToken);

    /// <summary>Returns the scan to run.</summary>
    public ScanRequest Begin() => Reserve?.Invoke() ?? scan;

    public override string StatusOf(ScanReply result) => result.Status.ToString();

    protected override bool TryTakeQuota(KeyspaceRouter router) => router.Quotas.TryTake(scan.Namespace, scan.Consistency == ReadConsistency.Linearizable);

    protected override ScanReply Throttled(KeyspaceRouter router) => new(ReadStatus.Throttled, [], null) { RetryAfter = router.Options.ThrottleDelay };
}
