using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Admission;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Service.Requests;

/// <summary>Reads a page of records in key order.</summary>
internal sealed class ScanPageRequest(ScanRequest scan) : DataRequest<ScanReply>
{
    private WorkKind _kind = WorkKind.Scan;

    /// <summary>Reserves memory once the request has its turn, and returns the same scan with the page size that fits. A waiting one thus holds none.</summary>
    public Func<ScanRequest>? Reserve { get; init; }

    /// <summary>Whether the store sends this scan to one bucket, and limits the number of such scans itself. It then takes no scan slot.</summary>
    public bool IsPaced { get; init; }

    public override string OperationName => "scan";

    protected override (WorkKind Kind, int Cost) Work => (_kind, 1);

    public override async ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(scan);
        await base.ValidateAsync(router, context, cancellationToken);
        router.Scanner.CheckMoment(scan);
        _kind = ChooseKind(router);
    }

    public override void RequireAccess(AccessCheck access) =>
        access.At(scan.Consistency).Records(StoreAction.Scan, scan.Namespace, scan.Prefix, scan.Start, scan.End);

    public override ValueTask<ScanReply> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        _kind == WorkKind.WaitingScan ? ScanInStepsAsync(router, context, cancellationToken) : router.Scanner.ScanAsync(Begin(), context, cancellationToken);

    /// <summary>Returns the scan to run.</summary>
    public ScanRequest Begin() => Reserve?.Invoke() ?? scan;

    public override string StatusOf(ScanReply result) => result.Status.ToString();

    protected override bool TryTakeQuota(KeyspaceRouter router) => router.Quotas.TryTake(scan.Namespace, scan.Consistency == ReadConsistency.Linearizable);

    protected override ScanReply Throttled(KeyspaceRouter router) => new(ReadStatus.Throttled, [], null) { RetryAfter = router.Options.ThrottleDelay };

    private WorkKind ChooseKind(KeyspaceRouter router)
    {
        // The blocks of one file are in one bucket.
        if (IsPaced || (scan.Namespace == NamespaceId.Contents && KeyHash.IsFixedBy(scan.Namespace, scan.Prefix.Span)))
        {
            return WorkKind.FileStep;
        }

        var isDistant = router.Environment.Client.Distance > TimeSpan.Zero;
        var needsProof = scan is { Consistency: ReadConsistency.Linearizable, Moment.IsNow: true } && router.Environment.Client.Scans is not null;
        return !(isDistant || needsProof) || ScanRun.IsEmptyRange(scan) ? WorkKind.Scan
            : ScanRun.BucketsOf(router.Map, scan).Length > 1 ? WorkKind.WaitingScan
            : isDistant ? WorkKind.Range
            : WorkKind.Scan;
    }

    /// <summary>Takes the scan slot and the memory only after the proof. Its waits use no processor, so they must not fill the window of lists.</summary>
    private async ValueTask<ScanReply> ScanInStepsAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        Ticket slot = default;
        try
        {
            return await router.Scanner.ScanAsync(scan, TakeSlotAsync, context, cancellationToken);
        }
        finally
        {
            router.Environment.Admission.Exit(slot, wasServed: false);
        }

        async ValueTask<ScanRequest?> TakeSlotAsync(RequestContext rest)
        {
            slot = await router.AdmitAsync((WorkKind.Scan, 1), rest, cancellationToken);
            Refusal = slot.Refusal;
            return slot.Refusal is null ? Begin() : null;
        }
    }
}
