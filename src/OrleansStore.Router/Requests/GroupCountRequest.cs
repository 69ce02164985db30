using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests;

/// <summary>Returns <see cref="RouteHint.GroupCount"/> for an Orleans client, or 0 while a silo may not know the messages of its batches.</summary>
internal sealed class GroupCountRequest : StoreRequest<int>
{
    public override string OperationName => "group-count";

    public override void RequireAccess(AccessCheck access) => access.SomeKeys();

    public override ValueTask<int> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(router.Environment.Client.FeatureFloor < FeatureLevels.GrainBatches ? 0 : router.Map.Slots.BucketCount.Value);
}
