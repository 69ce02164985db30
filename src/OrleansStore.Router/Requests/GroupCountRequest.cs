using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Returns <see cref="RouteHint.GroupCount"/> for an Orleans client.</summary>
internal sealed class GroupCountRequest : StoreRequest<int>
{
    public override string OperationName => "group-count";

    public override void RequireAccess(AccessCheck access) => access.SomeKeys();

    public override ValueTask<int> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(router.Map.Slots.BucketCount.Value);
}
