using OrleansStore.Service.Admission;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Pipeline;

/// <summary>A request that buckets serve. It has a deadline, and is throttled when the datacenter or the keyspace is at its limit.</summary>
internal abstract class DataRequest<TResult> : StoreRequest<TResult>
{
    public override bool UsesRecords => true;

    /// <summary>Whether the request is a step of a keep-alive or a release. It then waits for no other request, and takes no quota.</summary>
    public bool IsRenewal { get; init; }

    /// <summary>The lane in which the request waits for its turn, and its cost there. It is read after the validation.</summary>
    protected virtual (WorkKind Kind, int Cost) Work => (WorkKind.Read, 1);

    public override void RequireEntry(AccessCheck access) => access.Client();

    public override ValueTask ValidateAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        if (context.Timeout <= TimeSpan.Zero || context.Timeout > router.Options.MaxTimeout)
        {
            throw new ArgumentOutOfRangeException(nameof(context), context.Timeout, $"The timeout must be above 0 and at most {router.Options.MaxTimeout}.");
        }

        if (context.MaxStaleness < TimeSpan.Zero || context.MaxStaleness > StoreLimits.MaxStaleness)
        {
            throw new ArgumentOutOfRangeException(nameof(context), context.MaxStaleness, $"The staleness must be from 0 to {StoreLimits.MaxStaleness}.");
        }

        if (router.Status.Removal is { } removal)
        {
            // The error is transient, because another datacenter can serve the request.
            throw new StoreException(ErrorCode.Unavailable, removal, isTransient: true);
        }

        context.Seen?.Bind(router.Status.StoreId);
        return default;
    }

    /// <summary>Takes the quota of the request, and waits for its turn.</summary>
    public ValueTask<Ticket> AdmitAsync(KeyspaceRouter router, in RequestContext context, CancellationToken cancellationToken)
    {
        if (IsRenewal || TryTakeQuota(router))
        {
            return router.AdmitAsync(IsRenewal ? (WorkKind.Renewal, 1) : Work, context, cancellationToken);
        }

        router.Environment.Admission.CountRefusal(router.FlowOf(context.Principal), context.Principal);
        return new(new Ticket { Refusal = "The keyspace has reached its quota of requests a second. Nothing was changed. Retry after a delay." });
    }

    /// <summary>Records why the request was not admitted, and returns its result.</summary>
    public TResult Refuse(KeyspaceRouter router, string reason)
    {
        Refusal = reason;
        return Throttled(router);
    }

    /// <summary>Counts the request against the request rate of its keyspace.</summary>
    protected virtual bool TryTakeQuota(KeyspaceRouter router) => true;

    /// <summary>Returns the result of a request that was not admitted.</summary>
    protected abstract TResult Throttled(KeyspaceRouter router);
}
