using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Silos;

namespace OrleansStore.Service.Requests;

/// <summary>Returns the progress and the settings of a keyspace's splits.</summary>
internal sealed class SplitStatusRequest(string name) : StoreRequest<SplitStatus>
{
    public override string OperationName => "split-status";

    public static ISplitControl ControlOf(KeyspaceRouter router) =>
        router.Status.Splits ?? throw new StoreException(ErrorCode.Unavailable, "This engine does not split keyspaces.");

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<SplitStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(ControlOf(router).Describe(name));
}

/// <summary>Orders the doublings that give a keyspace a number of buckets. It does not wait for them.</summary>
internal sealed class SplitKeyspaceRequest(string name, int buckets, bool isDryRun) : StoreRequest<SplitStatus>
{
    public override string OperationName => "split-keyspace";

    public override string? ChangeDescription => isDryRun ? null : $"keyspace {name}: split into {buckets} buckets";

    public override void RequireAccess(AccessCheck access) => access.Operate();

    public override ValueTask<SplitStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(SplitStatusRequest.ControlOf(router).SplitAsync(name, buckets, isDryRun, cancellationToken));
}
