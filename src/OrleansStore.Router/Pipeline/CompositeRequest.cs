using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Pipeline;

/// <summary>
/// A request that is made of reads and writes of system records. It is authorized once, as a whole. Its steps pass the pipeline with the store's own
/// principal, and are admitted and metered one by one.
/// </summary>
internal abstract class CompositeRequest<TResult> : SupervisedRequest<TResult>
{
    public sealed override string? OperationName => null;

    public abstract override string AuditName { get; }

    public sealed override bool UsesRecords => true;

    public sealed override ValueTask<TResult> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        RunAsync(router.Service, context with { Principal = InternalPrincipal.OnBehalfOf(context.Principal) }, cancellationToken);

    /// <summary>Performs the steps.</summary>
    public abstract ValueTask<TResult> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken);
}
