using System.Collections.Immutable;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Policies;
using OrleansStore.Service.Routing.Sessions;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Routing.Keyspaces;

/// <content>Keyspaces. Each has its own router, which shares everything but per-bucket and per-keyspace state with this one.</content>
internal sealed partial class KeyspaceRouter
{
    // The routers of the other keyspaces that serve. Replaced as a whole, under _mapLock, and never changed.
    private volatile Dictionary<string, KeyspaceRouter> _keyspaces = [];

    // Guarded by _mapLock. Null while no caller waits for the next topology.
    private TaskCompletionSource? _nextTopology;

    private static readonly TimeSpan TopologyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TopologyInterval = TimeSpan.FromMilliseconds(10);

    // The router of the default keyspace, which knows all the others.
    private readonly KeyspaceRouter _default;

    private KeyspaceRouter(KeyspaceRouter first, PlacementMap map)
    {
        (_client, _createService, _status, _time, _options, _metrics) =
            (first._client, first._createService, first._status, first._time, first._options, first._metrics);
        (_caller, _random, RequestSlots, ScanSlots, Datacenter) = (first._caller, first._random, first.RequestSlots, first.ScanSlots, first.Datacenter);
        (_default, _map, Access, _byteQuota) = (first, map, first.Access, new ByteQuota(map.BucketCount.Value));
        _fileQuota = new ByteQuota(map.BucketCount.Value, countsFiles: true);
        _hints = new LeaderHints(map.BucketCount.Value);
        _sessions = new SessionPools(map.BucketCount.Value, _options, _random, _metrics);
        Service = _createService(this);
    }

    /// <summary>Whether this keyspace has not been deleted, as far as this process knows.</summary>
    public bool Exists => IsDefault || _default.FindKeyspace(_map.Keyspace) is not null;

    /// <summary>Whether a backup is being loaded into this keyspace.</summary>
    public bool IsBeingRestored => _map is var map && !map.Topology.Restores.IsEmpty && map.Topology.FindRestore(map.Keyspace) is not null;

    /// <summary>Completes when this process has adopted another topology. Only the router of the default keyspace follows the topology.</summary>
    public Task NextTopology
    {
        get
        {
            lock (_mapLock)
            {
                return (_nextTopology ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }
        }
    }

    /// <summary>Refuses a caller's request for records while this keyspace is being restored.</summary>
    /// <exception cref="StoreException">It is being restored; transient.</exception>
    public void RequireOpen()
    {
        var map = _map;
        if (!map.Topology.Restores.IsEmpty && map.Topology.FindRestore(map.Keyspace) is { } mark)
        {
            throw new StoreException(
                ErrorCode.Unavailable,
                $"The keyspace {_keyspace?.Name ?? Keyspace.DefaultName} is being restored from the backup {mark.Backup}. Try again when that has ended.",
                isTransient: true);
        }
    }

    /// <exception cref="StoreException">The keyspace does not exist or is being deleted, or too few datacenters responded.</exception>
    public ValueTask<KeyspaceRouter> OpenKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        Open(name) is { } known ? new(known) : _default.OpenUnknownAsync(name, cancellationToken);

    public async ValueTask<ImmutableArray<KeyspaceStatus>> ListKeyspacesAsync(CancellationToken cancellationToken)
    {
        await CatchUpWithTopologyAsync(cancellationToken);
        var topology = _map.Topology;
        return [KeyspaceStatus.Of(topology, null), .. topology.Keyspaces.Select(keyspace => KeyspaceStatus.Of(topology, keyspace))];
    }

    public async ValueTask DeleteKeyspaceAsync(string name, CancellationToken cancellationToken)
    {
        if (this != _default)
        {
            // Only the router of the default keyspace knows the others.
            await _default.DeleteKeyspaceAsync(name, cancellationToken);
            return;
        }

        await CatchUpWithTopologyAsync(cancellationToken);

        // If a bucket is known to have no majority, fail before sealing the others.
        if (_keyspaces.GetValueOrDefault(name) is { _keyspace: { } keyspace } router
            && (HealthOf(_map, keyspace, static _ => null).WithoutMajority > 0 || !await router.TryDetachAsync(cancellationToken)))
        {
            throw new StoreException(
                ErrorCode.Unavailable,
                $"The keyspace {name} is not deleted yet: a bucket has no majority or no free space, or waits for a transaction with another keyspace. " +
                "Repeat the request.",
                isTransient: true);
        }

        await _status.DeleteKeyspaceAsync(name, cancellationToken);
    }

    public ValueTask<(Revision Lowest, int? Next)> AdvanceRevisionsAsync(int firstBucket, CancellationToken cancellationToken) =>
        new RevisionAdvancer(this, _status, _time).AdvanceAsync(_map, firstBucket, cancellationToken);

    /// <summary>Another datacenter may already have confirmed the keyspace to a caller, so check the latest topology before reporting it as missing.</summary>
    private async ValueTask<KeyspaceRouter> OpenUnknownAsync(string name, CancellationToken cancellationToken)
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
    public async ValueTask CatchUpWithTopologyAsync(CancellationToken cancellationToken)
    {
        var latest = await _status.FindLatestEpochAsync();
        for (var since = _client.Now; _map.Topology.Epoch < latest; await Task.Delay(TopologyInterval, _time, cancellationToken))
        {
            // The topology should arrive soon, over the same links as the responses.
            if (_client.Now - since > TopologyTimeout)
            {
                throw new StoreException(ErrorCode.Unavailable, $"This datacenter has not received the topology of epoch {latest} yet.", isTransient: true);
            }
        }
    }

    /// <summary>Returns the router of a keyspace that this process knows, without asking other datacenters.</summary>
    public KeyspaceRouter? Open(string name) => name == Keyspace.DefaultName ? _default : _default._keyspaces.GetValueOrDefault(name);

    private KeyspaceRouter? FindKeyspace(KeyspaceId keyspace) => _keyspaces.Values.FirstOrDefault(each => each._map.Keyspace == keyspace);

    /// <summary>Updates the keyspace routers from the current map. Called under the map lock, or from the constructor.</summary>
    private void FollowKeyspaces()
    {
        var (map, before, next) = (_map, _keyspaces, new Dictionary<string, KeyspaceRouter>(StringComparer.Ordinal));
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
                router = new KeyspaceRouter(this, own);
            }

            router._keyspace = keyspace;
            next.Add(keyspace.Name, router);
        }

        _keyspaces = next;
        _nextTopology?.SetResult();
        _nextTopology = null;
    }
}
