using OrleansStore.Discovery.State;
using OrleansStore.Service;
using OrleansStore.Service.Fronts;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Discovery.Views;

/// <summary>The keyspace of the registry, and the context with which the registry uses its records. Safe for concurrent use.</summary>
internal sealed class RegistryStore(StoreRouter root, TimeProvider time)
{
    private const string Operation = "open-registry";

    private readonly FrontKeyspace _keyspace = new(root, RegistryKeys.Keyspace, time);

    /// <summary>The router of the default keyspace.</summary>
    public KeyspaceRouter Router => root.DefaultKeyspace;

    public MemoryPlan Memory => Router.Environment.Client.Memory;

    /// <summary>The keyspace, if this process knows it, it can hold a registry, and it is not being restored. No other datacenter is asked.</summary>
    public KeyspaceRouter? Known =>
        Router.Directory.Find(RegistryKeys.Keyspace) is { Map.HasOneOrder: true, Routes.Restore: null } router ? router : null;

    /// <summary>Returns the context for the registry's own steps. Leases that it grants belong to the root token, so that no user can end them.</summary>
    public static RequestContext OwnContext(TimeSpan timeout) => new(timeout, InternalPrincipal.Administration) { UsesFrontRecords = true };

    /// <summary>Returns the error for a step that the store did not perform.</summary>
    public static StoreException Failure(WriteStatus? write, ReadStatus? read = null) => write switch
    {
        WriteStatus.OutcomeUnknown => new(ErrorCode.OutcomeUnknown, "The change of the registry may or may not have been made. It is safe to repeat."),
        WriteStatus.QuotaExceeded => new(ErrorCode.QuotaExceeded, $"The keyspace {RegistryKeys.Keyspace}, which holds the registry, has used up its quota."),
        WriteStatus.DiskFull => new(ErrorCode.DiskFull, "The store has no disk space for the change of the registry.", isTransient: true),
        WriteStatus.MemoryFull => new(ErrorCode.MemoryFull, "The store has no memory for the change of the registry.", isTransient: true),
        WriteStatus.LeaseLimit => new(ErrorCode.LeaseLimit, $"The keyspace {RegistryKeys.Keyspace} has too many leases for another TTL check."),
        _ when write == WriteStatus.Throttled || read == ReadStatus.Throttled =>
            new(ErrorCode.Throttled, "The registry has too many requests. Retry after a delay.", isTransient: true),
        _ => new(ErrorCode.Unavailable, "The registry could not reach a majority of the datacenters in time. Retry, or see /health/ready.", isTransient: true),
    };

    /// <summary>Opens the keyspace. Returns null if a majority of the datacenters confirms that it does not exist.</summary>
    public async ValueTask<KeyspaceRouter?> FindAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await _keyspace.FindAsync(Operation, OwnContext(timeout), cancellationToken) is { } found ? RequireOpen(found) : null;

    /// <summary>Opens the keyspace, and creates it if it is missing.</summary>
    public async ValueTask<KeyspaceRouter> OpenAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        RequireOpen(await _keyspace.OpenAsync(Operation, OwnContext(timeout), cancellationToken));

    // The pipeline lets the store's own principal use a keyspace that is being restored.
    private static KeyspaceRouter RequireOpen(IStoreService keyspace)
    {
        var router = ((StoreRouter)keyspace).DefaultKeyspace;
        router.RequireOpen();
        return router;
    }
}
