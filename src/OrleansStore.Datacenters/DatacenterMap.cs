using System.Collections.Immutable;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters;

/// <summary>The datacenters of the store, with their numbers.</summary>
/// <param name="Local">The datacenter of this process.</param>
/// <param name="Peers">The other datacenters.</param>
public sealed record DatacenterMap(Datacenter Local, ImmutableArray<Datacenter> Peers)
{
    private Topology? Topology { get; init; }

    /// <summary>Describes the silos of a topology. A transport links each of them like a datacenter.</summary>
    internal static DatacenterMap Of(Topology topology, StoreSilo local)
    {
        return new(Describe(local), [.. topology.Silos.Where(silo => silo.Id != local.Id).Select(Describe)]) { Topology = topology };

        Datacenter Describe(StoreSilo silo) => topology.Find(silo.Datacenter)! with { Id = silo.Id, Name = silo.Name, Address = silo.Address };
    }

    /// <summary>Returns the name of a silo's datacenter.</summary>
    internal string HomeOf(SiloId silo) => Topology?.HomeNameOf(silo) ?? Peers.Append(Local).First(each => each.Id == silo).Name;
}
