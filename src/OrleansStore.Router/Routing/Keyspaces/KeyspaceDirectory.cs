using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Status;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <summary>Follows the topology, and keeps a router for each keyspace that serves. Safe for concurrent use.</summary>
internal sealed class KeyspaceDirectory : IKeyspaceLookup, ITopologyObserver
{
    private static readonly TimeSpan TopologyTimeout = TimeSpan.FromSeconds(5);

    private readonly RouterEnvironment _environment;
    private readonly Func<KeyspaceRouter, IStoreService> _createService;
    private readonly Lock _lock = new();
    private readonly Signal _adopted;

    // The routers of the keyspaces other than the default one. The dictionary is replaced under the lock, and never changed.
    private volatile Dictionary<string, KeyspaceRouter> _named = [];

    /// <summary>Creates the routers of the keyspaces in a topology.</summary>
    /// <param name="environment">The ports that all routers share.</param>
    /// <param name="topology">The first topology.</param>
    /// <param name="createService">Creates the <see cref="KeyspaceRouter.Service"/> of a keyspace.</param>
    public KeyspaceDirectory(RouterEnvironment environment, Topology topology, Func<KeyspaceRouter, IStoreService> createService)
    {
        (_environment, _createService, _adopted) = (environment, createService, environment.TopologyAdopted);
        var map = PlacementMap.Create(topology);
        Default = CreateRouter(map, definition: null);
        FollowKeyspaces(map);
    }

    public KeyspaceRouter Default { get; }

    /// <inheritdoc/>
    public PlacementMap Map => Default.Map;

    /// <inheritdoc/>
    public IEnumerable<string> Names => _named.Keys.Prepend(Keyspace.DefaultName);

    /// <summary>Returns the router of a keyspace that this process knows, without asking other datacenters.</summary>
    public KeyspaceRouter? Find(string name) => name == Keyspace.DefaultName ? Default : _named.GetValueOrDefault(name);

    /// <inheritdoc cref="Find(string)"/>
    public KeyspaceRouter? Find(KeyspaceId keyspace) => keyspace == KeyspaceId.Default ? Default : FindNamed(keyspace);

    /// <inheritdoc/>
    public KeyspaceRoutes? FindRoutes(KeyspaceId keyspace) => Find(keyspace)?.Routes;

    /// <inheritdoc/>
    public KeyspaceRoutes? FindRoutes(string name) => Find(name)?.Routes;

    /// <summary>Returns the router of a keyspace, even if it is so new that this process did not know it yet.</summary>
    /// <exception cref="StoreException">The keyspace does not exist or is being deleted, or too few datacenters responded.</exception>
    public ValueTask<KeyspaceRouter> OpenAsync(string name, CancellationToken cancellationToken) =>
        Find(name) is { } known ? new(known) : OpenUnknownAsync(name, cancellationToken);

    public async ValueTask<ImmutableArray<KeyspaceStatus>> ListAsync(CancellationToken cancellationToken)
    {
        await CatchUpWithTopologyAsync(cancellationToken);
        var topology = Map.Topology;
        return [KeyspaceStatus.Of(topology, null), .. topology.Keyspaces.Select(keyspace => KeyspaceStatus.Of(topology, keyspace))];
    }

    /// <summary>Deletes a keyspace, once no transaction with another keyspace depends on it.</summary>
    public async ValueTask DeleteAsync(string name, bool destroysLockedFiles, CancellationToken cancellationToken)
    {
        await CatchUpWithTopologyAsync(cancellationToken);
        Map.Topology.RequireDeletable(name, destroysLockedFiles);
        if (Find(name) is { } router)
        {
            await router.Detacher.PrepareDeletionAsync(cancellationToken);
        }

        await _environment.Status.DeleteKeyspaceAsync(name, destroysLockedFiles, cancellationToken);
    }

    /// <summary>Wakes a bucket of any keyspace, and returns whether a leader has confirmed that it has a majority.</summary>
    public ValueTask<bool> TryReachLeaderAsync(BucketId bucket, TimeSpan timeout, CancellationToken cancellationToken) =>
        Find(bucket.Keyspace)?.Reader.TryReachLeaderAsync(bucket, timeout, cancellationToken) ?? new(false);

    /// <inheritdoc/>
    public async ValueTask CatchUpWithTopologyAsync(CancellationToken cancellationToken)
    {
        var latest = await _environment.Status.FindLatestEpochAsync();

        // The topology should arrive soon, over the same links as the responses.
        if (!await _adopted.TryWaitUntilAsync(() => Map.Topology.Epoch >= latest, TopologyTimeout, cancellationToken))
        {
            throw new StoreException(ErrorCode.Unavailable, $"This datacenter has not received the topology of epoch {latest} yet.", isTransient: true);
        }
    }

    /// <inheritdoc/>
    public void OnTopologyChanged(Topology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        lock (_lock)
        {
            if (topology.Supersedes(Map.Topology))
            {
                var map = PlacementMap.Create(topology);
                FollowKeyspaces(map);

                // This comes last, so that a caller that sees the new epoch also finds the new keyspaces.
                Default.Routes.Update(map, definition: null);
                _adopted.Set();
            }
        }
    }

    /// <summary>Another datacenter may already have confirmed the keyspace to a caller, so check the latest topology before reporting it as missing.</summary>
    private async ValueTask<KeyspaceRouter> OpenUnknownAsync(string name, CancellationToken cancellationToken)
    {
        if (Keyspace.IsName(name))
        {
            await CatchUpWithTopologyAsync(cancellationToken);
        }

        return Find(name) ?? throw (Map.Topology.FindKeyspace(name) is null
            ? new StoreException(ErrorCode.KeyspaceNotFound, $"The store has no keyspace '{name}'.")
            : new StoreException(ErrorCode.KeyspaceDeleting, $"The keyspace {name} is being deleted."));
    }

    private KeyspaceRouter? FindNamed(KeyspaceId keyspace) => _named.Values.FirstOrDefault(each => each.Map.Keyspace == keyspace);

    private KeyspaceRouter CreateRouter(PlacementMap map, Keyspace? definition) =>
        new(_environment, new KeyspaceRoutes(_environment, map, definition), this, _createService);

    /// <summary>Updates, creates and drops the routers of the named keyspaces. Called under the lock, or from the constructor.</summary>
    private void FollowKeyspaces(PlacementMap map)
    {
        var next = new Dictionary<string, KeyspaceRouter>(StringComparer.Ordinal);
        foreach (var keyspace in map.Topology.Keyspaces)
        {
            if (map.In(keyspace.Id) is not { } own)
            {
                continue;
            }

            if (_named.TryGetValue(keyspace.Name, out var router) && router.Map.Keyspace == keyspace.Id)
            {
                router.Routes.Update(own, keyspace);
            }
            else
            {
                router = CreateRouter(own, keyspace);
            }

            next.Add(keyspace.Name, router);
        }

        _named = next;
    }
}
