using System.Collections.Immutable;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Silos;

namespace OrleansStore.Service.Requests;

/// <summary>Returns the silos of the topology, with their replicas and the progress of their moves.</summary>
internal sealed class SiloTopologyRequest : StoreRequest<ImmutableArray<SiloStatus>>
{
    public override string OperationName => "silo-topology";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<ImmutableArray<SiloStatus>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(router.Status.Silos.ListAsync(cancellationToken));
}

/// <summary>Drains, resumes or removes a silo, or declares it lost. Returns the silos after the change.</summary>
internal sealed class ChangeSiloRequest(SiloChange change) : StoreRequest<ImmutableArray<SiloStatus>>
{
    public override string OperationName => "change-silo";

    public override string? ChangeDescription => change.IsDryRun ? null : $"silo {change.Name}: {change.Kind.ToString().ToLowerInvariant()}";

    public override void RequireAccess(AccessCheck access) => access.Operate();

    public override ValueTask<ImmutableArray<SiloStatus>> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(router.Status.Silos.ChangeAsync(change, cancellationToken));
}

/// <summary>Returns whether a silo may be stopped now.</summary>
internal sealed class SiloStopAdviceRequest(string name) : StoreRequest<StopAdvice>
{
    public override string OperationName => "silo-ok-to-stop";

    public override void RequireAccess(AccessCheck access) => access.Monitor();

    public override ValueTask<StopAdvice> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(router.Status.Silos.AdviseStopAsync(name, cancellationToken));
}
