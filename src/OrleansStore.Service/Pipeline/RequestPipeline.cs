using System.Runtime.CompilerServices;
using System.Security.Claims;
using OrleansStore.Service.Access;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Pipeline;

/// <summary>The one way into a keyspace. Every request is validated, authorized, admitted, metered and routed, in that order.</summary>
/// <remarks>Safe for concurrent use.</remarks>
internal sealed class RequestPipeline(KeyspaceRouter router, IAccessPolicy policy) : IRequestExecutor
{
    public AccessControl Access => router.Access;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request, RequestContext context, CancellationToken cancellationToken)
    {
        await request.ValidateAsync(router, context, cancellationToken);
        request.RequireAccess(AccessOf(context.Principal));
        if (!request.TryAdmit(router, out var slots, out var refusal))
        {
            router.Metrics.CountRequest(request.OperationName!, nameof(WriteStatus.Throttled), TimeSpan.Zero);
            return refusal;
        }

        var routed = MeterAndRouteAsync(request, slots, context, cancellationToken);
        return request.OutlivesCaller ? await routed.AsTask().WaitAsync(cancellationToken) : await routed;
    }

    /// <remarks>The watch hub admits and meters watches, because it knows when they end.</remarks>
    public IAsyncEnumerable<WatchEvent> StreamAsync(WatchRequest request, ClaimsPrincipal principal, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.Range.IsEmpty)
        {
            throw new StoreException(ErrorCode.BadRequest, "The range to watch is empty: no key can be in it.");
        }

        AccessOf(principal).Records(StoreAction.Watch, request.Range.Namespace, request.Prefix);
        return router.WatchAsync(request, cancellationToken);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<TResult> MeterAndRouteAsync<TResult>(
        StoreRequest<TResult> request, InFlightLimit? slots, RequestContext context, CancellationToken cancellationToken)
    {
        var (started, status) = (router.Now, "CallerGaveUp");
        try
        {
            var result = await request.RouteAsync(router, context, cancellationToken);
            status = request.StatusOf(result);
            return result;
        }
        catch (StoreException refusal)
        {
            status = refusal.Code.ToString();
            throw;
        }
        finally
        {
            slots?.Exit();
            if (request.OperationName is { } operation)
            {
                router.Metrics.CountRequest(operation, status, router.Now - started);
            }
        }
    }

    private AccessCheck AccessOf(ClaimsPrincipal principal) => new(policy, router.Access, principal, router.Map.Keyspace);
}
