using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Reads a page of records in key order.</summary>
internal sealed class ScanPageRequest(ScanRequest scan) : DataRequest<ScanReply>
{
    public ScanRequest Scan => scan;

    public override string OperationName => "scan";

    protected override bool IsScan => true;

    public override async ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(scan);
        await base.ValidateAsync(router, context, cancellationToken);
        router.Scanner.CheckMoment(scan);
        if (scan.Namespace.BelongsToFiles || !scan.Delimiter.IsEmpty)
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
        router.Scanner.ScanAsync(scan, context, cancellationToken);

    public override string StatusOf(ScanReply result) => result.Status.ToString();

    protected override bool TryTakeQuota(KeyspaceRouter router) => router.Quotas.TryTake(scan.Namespace, scan.Consistency == ReadConsistency.Linearizable);

    protected override ScanReply Throttled(KeyspaceRouter router) => new(ReadStatus.Throttled, [], null) { RetryAfter = router.Options.ThrottleDelay };
}
