using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Policies;
using OrleansStore.Service.Routing.Sessions;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Routing;

/// <content>Keyspaces. Each has its own router, which shares everything but per-bucket and per-keyspace state with this one.</content>
public sealed partial class StoreRouter
{
    // The routers of the other keyspaces that serve. Replaced as a whole, under _mapLock, and never changed.
    private volatile Dictionary<string, StoreRouter> _keyspaces = [];

    private static readonly TimeSpan TopologyPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TopologyInterval = TimeSpan.FromMilliseconds(10);

    // The router of the default keyspace, which knows all the others.
    private readonly StoreRouter _whole;

    private StoreRouter(StoreRouter whole, PlacementMap map)
    {
        (_client, _authorizer, _status, _time, _options, _metrics) =
            (whole._client, whole._authorizer, whole._status, whole._time, whole._options, whole._metrics);
        (_caller, _random, _inFlight, _scans, Datacenter) = (whole._caller, whole._random, whole._inFlight, whole._scans, whole.Datacenter);
        (_whole, _map, _byteQuota) = (whole, map, new ByteQuota(map.BucketCount.Value));
        _hints = new LeaderHints(map.BucketCount.Value);
        _sessions = new SessionPools(map.BucketCount.Value, _options, _random, _metrics);
    }

    /// <inheritdoc/>
    public ValueTask<IStoreService> OpenKeyspaceAsync(string name, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(name);
        return Open(name) is { } known ? new(known) : _whole.OpenUnknownAsync(name, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<ImmutableArray<KeyspaceStatus>> ListKeyspacesAsync(CancellationToken cancellationToken)
    {
        await CatchUpWithTopologyAsync(cancellationToken);
        var topology = _map.Topology;
        return [KeyspaceStatus.Of(topology, null), .. topology.Keyspaces.Select(keyspace => KeyspaceStatus.Of(topology, keyspace))];
    }

    /// <inheritdoc/>
    public ValueTask<KeyspaceStatus> PutKeyspaceAsync(KeyspaceWish wish, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(wish);
        return _status.PutKeyspaceAsync(wish, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DeleteKeyspaceAsync(string name, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(name);
        await CatchUpWithTopologyAsync(cancellationToken);

        // If a bucket is known to have no majority, fail before sealing the others.
        if (_keyspaces.GetValueOrDefault(name) is { _keyspace: { } keyspace } router
            && (HealthOf(_map, keyspace, static _ => null).WithoutMajority > 0 || !await router.TryDetachAsync(cancellationToken)))
        {
            throw new StoreException(
                ErrorCode.Unavailable,
                $"The keyspace {name} is not deleted yet: a bucket has no majority or no room, or waits for a transaction with another keyspace. Ask again.",
                isTransient: true);
        }

        await _status.DeleteKeyspaceAsync(name, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask AbandonKeyspaceAsync(string name, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(name);
        return _status.DeleteKeyspaceAsync(name, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<(Revision Lowest, int? Next)> AdvanceRevisionsAsync(int firstBucket, RequestContext context, CancellationToken cancellationToken)
    {
        Demand(context.Principal, new AccessRequest(StoreAction.Write, NamespaceId.Default, ReadOnlyMemory<byte>.Empty));
        return new RevisionAdvancer(this, _status, _time).AdvanceAsync(_map, firstBucket, cancellationToken);
    }

    /// <summary>Another datacenter may already have confirmed the keyspace to a caller, so check the latest topology before reporting it as missing.</summary>
    private async ValueTask<IStoreService> OpenUnknownAsync(string name, CancellationToken cancellationToken)
    {
        if (Keyspace.IsName(name))
        {
            await CatchUpWithTopologyAsync(cancellationToken);
        }

        return Open(name) ?? throw (_map.Topology.FindKeyspace(name) is null
            ? new StoreException(ErrorCode.KeyspaceNotFound, $"The store has no keyspace '{name}'.")
            : new StoreException(ErrorCode.KeyspaceDeleting, $"The keyspace {name} is being deleted."));
    }

    /// <summary>Waits until the local map includes every topology change that was acknowledged before the call.</summary>
    private async ValueTask CatchUpWithTopologyAsync(CancellationToken cancellationToken)
    {
        var latest = await _status.FindLatestEpochAsync();
        for (var since = _client.Now; _map.Topology.Epoch < latest; await Task.Delay(TopologyInterval, _time, cancellationToken))
        {
            // The topology should arrive soon, over the same links as the responses.
            if (_client.Now - since > TopologyPatience)
            {
                throw new StoreException(ErrorCode.Unavailable, $"This datacenter has not heard of the topology of epoch {latest} yet.", isTransient: true);
            }
        }
    }

    private StoreRouter? Open(string name) => name == Keyspace.DefaultName ? _whole : _whole._keyspaces.GetValueOrDefault(name);

    private StoreRouter? FindKeyspace(KeyspaceId keyspace) => _keyspaces.Values.FirstOrDefault(each => each._map.Keyspace == keyspace);

    /// <summary>Updates the keyspace routers from the current map. Called under the map lock, or from the constructor.</summary>
    private void FollowKeyspaces()
    {
        var (map, before, next) = (_map, _keyspaces, new Dictionary<string, StoreRouter>(StringComparer.Ordinal));
        foreach (var keyspace in map.Topology.Keyspaces)
        {
            if (map.In(keyspace.Id) is not { } own)
            {
                continue;
            }

            if (before.TryGetValue(keyspace.Name, out var router) && router._map.Keyspace == keyspace.Id)
            {
                router._map = own;
            }
            else
            {
                router = new StoreRouter(this, own);
            }

            router._keyspace = keyspace;
            next.Add(keyspace.Name, router);
        }

        _keyspaces = next;
    }
}
