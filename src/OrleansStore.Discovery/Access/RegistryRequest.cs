using OrleansStore.Discovery.State;
using OrleansStore.Discovery.Views;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Discovery.Access;

/// <summary>One call of the registry in the pipeline. It is executed in the default keyspace, because the registry's may not exist yet.</summary>
/// <param name="store">The keyspace of the registry.</param>
/// <param name="operation">The name in metrics and in the audit log.</param>
/// <param name="run">Performs the call. Its steps pass the pipeline again with the store's own principal, and are admitted there.</param>
internal sealed class RegistryRequest<TResult>(
    RegistryStore store, string operation, Func<RegistryRequest<TResult>, RequestContext, CancellationToken, Task<TResult>> run)
    : SupervisedRequest<TResult>
{
    // Boxed, because the supervision of a waiting call replaces it from another thread.
    private object? _rights;

    public override string OperationName => operation;

    /// <summary>A key that the caller needs the right to read. A list has none, and leaves out what <see cref="Rights"/> does not cover.</summary>
    public StoreKey? Reads { get; init; }

    /// <summary>Whether the call needs no other datacenter, so that it is served during the grace period of access control.</summary>
    public bool IsStale { get; init; }

    /// <summary>Whether the call waits for a change.</summary>
    public bool Waits { get; init; }

    /// <summary>The caller's rights at the latest check; null if access control limits nothing.</summary>
    public KeyspaceRights? Rights => Volatile.Read(ref _rights) as KeyspaceRights?;

    public override bool MayWaitLong => Waits;

    private CheckedKeyspace Keyspace => new(RegistryKeys.Keyspace, IsStale);

    public override void RequireEntry(AccessCheck access)
    {
        access.Client();
        access.Enter(RegistryKeys.Keyspace);
    }

    public override void RequireAccess(AccessCheck access)
    {
        var inRegistry = access.In(Keyspace);
        access.Client();
        if (Reads is { } key)
        {
            inRegistry.Record(StoreAction.Read, key);
        }

        Volatile.Write(ref _rights, inRegistry.Limits);
    }

    public override ValueTask<TResult> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
        new(run(this, context, cancellationToken));

    /// <summary>Requires rights that depend on the state of the registry, such as those on the service of a check that is named by its id.</summary>
    /// <exception cref="StoreException">The caller lacks one.</exception>
    public async ValueTask RequireAsync(StoreAction action, IEnumerable<StoreKey> keys, RequestContext context, CancellationToken cancellationToken)
    {
        var check = new FrontCheck(operation, access =>
        {
            foreach (var key in keys)
            {
                access.In(Keyspace).Record(action, key);
            }
        });
        await store.Router.Service.Gate!.AuthorizeAsync(check, context, cancellationToken);
    }
}
