using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Requests;

/// <summary>Returns the client addresses that the datacenters have announced.</summary>
internal sealed class EndpointsRequest : DataRequest<StoreEndpoints>
{
    public override string OperationName => "endpoints";

    public override bool UsesRecords => false;

    public override void RequireAccess(AccessCheck access) => access.Client();

    public override ValueTask<StoreEndpoints> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Endpoints.ListAsync(context, cancellationToken);

    protected override StoreEndpoints Throttled(KeyspaceRouter router) =>
        throw new StoreException(ErrorCode.Throttled, "Too many requests are in progress. Try again later.", isTransient: true);
}
