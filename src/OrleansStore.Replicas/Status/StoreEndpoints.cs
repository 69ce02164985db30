using System.Collections.Immutable;

namespace OrleansStore.Service.Status;

/// <summary>The client addresses of the store.</summary>
/// <param name="StoreId">The store.</param>
/// <param name="Datacenter">The datacenter that answers.</param>
/// <param name="Datacenters">The announced addresses: one of each datacenter, ordered by name, and then those of further silos.</param>
public sealed record StoreEndpoints(StoreId StoreId, string Datacenter, ImmutableArray<DatacenterEndpoint> Datacenters)
{
    /// <summary>The silo that answers; null if no datacenter has further silos.</summary>
    internal string? Silo { get; init; }
}
