using System.Collections.Immutable;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters;

/// <summary>The datacenters of the store, with their numbers.</summary>
/// <param name="Local">The datacenter of this process.</param>
/// <param name="Peers">The other datacenters.</param>
public sealed record DatacenterMap(Datacenter Local, ImmutableArray<Datacenter> Peers);
