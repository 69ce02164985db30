using OrleansStore.Service.Availability;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Requests;

/// <summary>Returns the status of the store as this datacenter sees it.</summary>
internal sealed class StatusRequest : StoreRequest<StoreStatus>
{
    public override string OperationName => "status";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<StoreStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Reporter.GetStatusAsync();
}

/// <summary>Returns whether this silo may be stopped now.</summary>
internal sealed class StopAdviceRequest : StoreRequest<StopAdvice>
{
    public override string OperationName => "ok-to-stop";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override async ValueTask<StopAdvice> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        await router.Status.AdviseStopAsync() with { Silo = router.Routes.Silo };
}

/// <summary>Returns the running releases and the feature level of the data.</summary>
internal sealed class VersionRequest : StoreRequest<StoreVersion>
{
    public override string OperationName => "version";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<StoreVersion> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Status.GetVersionAsync();
}

/// <summary>Raises the data to the newest feature level now.</summary>
internal sealed class FinalizeUpgradeRequest : StoreRequest<StoreVersion>
{
    public override string OperationName => "finalize-upgrade";

    public override string ChangeDescription => "raise the feature level of the data";

    public override void RequireAccess(AccessCheck access) => access.Operate();

    public override ValueTask<StoreVersion> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Status.FinalizeUpgradeAsync(cancellationToken);
}

/// <summary>Returns the datacenters of the store and the progress of bucket moves.</summary>
internal sealed class TopologyRequest : StoreRequest<TopologyStatus>
{
    public override string OperationName => "topology";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<TopologyStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Status.GetTopologyAsync();
}

/// <summary>Adds, drains or removes a datacenter.</summary>
internal sealed class ChangeDatacenterRequest(DatacenterChange change) : StoreRequest<TopologyStatus>
{
    public DatacenterChange Change { get; } = change ?? throw new ArgumentNullException(nameof(change));

    public override string OperationName => "change-datacenter";

    public override string? ChangeDescription => Change.IsDryRun ? null : ChangeTexts.Of(Change);

    public override void RequireAccess(AccessCheck access) => access.Operate();

    public override ValueTask<TopologyStatus> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        router.Status.ChangeDatacenterAsync(Change, cancellationToken);
}
