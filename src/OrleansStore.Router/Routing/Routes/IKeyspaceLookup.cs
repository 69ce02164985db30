using OrleansStore.Placement;

namespace OrleansStore.Service.Routing.Routes;

/// <summary>Finds the routes of other keyspaces, for requests that span several. Safe for concurrent use.</summary>
internal interface IKeyspaceLookup
{
    /// <summary>The current placement of the default keyspace, which knows the buckets of all keyspaces.</summary>
    PlacementMap Map { get; }

    /// <summary>The names of the keyspaces that serve, starting with the default keyspace.</summary>
    IEnumerable<string> Names { get; }

    /// <summary>Returns null if the keyspace is deleted or not known here yet.</summary>
    KeyspaceRoutes? FindRoutes(KeyspaceId keyspace);

    /// <inheritdoc cref="FindRoutes(KeyspaceId)"/>
    KeyspaceRoutes? FindRoutes(string name);

    /// <summary>Waits until this process has adopted every topology change that was acknowledged before the call.</summary>
    /// <exception cref="StoreException">Too few datacenters responded, or the topology did not arrive; transient.</exception>
    ValueTask CatchUpWithTopologyAsync(CancellationToken cancellationToken);
}
