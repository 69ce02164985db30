using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Pipeline;

/// <summary>A request that buckets serve. It has a deadline, and is throttled when the datacenter or the keyspace is at its limit.</summary>
internal abstract class DataRequest<TResult> : StoreRequest<TResult>
{
    public override bool UsesRecords => true;

    /// <summary>Whether the request may visit all buckets. Such requests have a lower limit of their own.</summary>
    protected virtual bool IsScan => false;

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

    public sealed override bool TryAdmit(KeyspaceRouter router, out InFlightLimit? slots, out TResult refusal)
    {
        var limit = IsScan ? router.Environment.ScanSlots : router.Environment.RequestSlots;
        slots = TryTakeQuota(router) && limit.TryEnter() ? limit : null;
        refusal = slots is null ? Throttled(router) : default!;
        return slots is not null;
    }

    /// <summary>Counts the request against the request rate of its keyspace.</summary>
    protected virtual bool TryTakeQuota(KeyspaceRouter router) => true;

    /// <summary>Returns the result of a request that was not admitted.</summary>
    protected abstract TResult Throttled(KeyspaceRouter router);
}
