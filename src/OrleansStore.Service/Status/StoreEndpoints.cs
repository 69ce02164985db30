using System.Collections.Immutable;

namespace OrleansStore.Service.Status;

/// <summary>The client addresses of the store.</summary>
/// <param name="StoreId">The store.</param>
/// <param name="Datacenter">The datacenter that answers.</param>
/// <param name="Datacenters">The datacenters that have announced a client address, ordered by name.</param>
public sealed record StoreEndpoints(StoreId StoreId, string Datacenter, ImmutableArray<DatacenterEndpoint> Datacenters);
