using OrleansStore.Datacenters.Links;
using OrleansStore.Placement;
using OrleansStore.Service.Status;

namespace OrleansStore.Datacenters.Topologies;

/// <summary>The addresses at which this process reaches the datacenters. Settings take precedence over the topology.</summary>
/// <param name="options">The settings of this process.</param>
/// <param name="atStart">The topology at the start. The settings do not apply to a datacenter that reuses a name later.</param>
internal sealed class DatacenterAddresses(DatacenterOptions options, Topology atStart)
{
    /// <summary>Returns the addresses of a datacenter, separated by commas, or null if none is known.</summary>
    public string? Describe(Datacenter datacenter) => Find(datacenter) is { Count: > 0 } addresses ? string.Join(',', addresses) : null;

    /// <summary>Returns the address of a silo. That of a founding silo may be known only from the settings.</summary>
    public string? Describe(StoreSilo silo) => silo.Address ?? Describe(new Datacenter(silo.Id, silo.Name));

    /// <summary>Checks the address in a change, if it has one.</summary>
    /// <exception cref="StoreException">The address is malformed, insecure, in use, or differs from that of the existing datacenter.</exception>
    public void Check(Topology topology, DatacenterChange change)
    {
        if (change is { Kind: DatacenterChangeKind.Add, Address: not null } && FindError(topology, change) is { } error)
        {
            throw new StoreException(ErrorCode.BadRequest, error);
        }
    }

    private IReadOnlyList<PeerEndpoint> Find(Datacenter datacenter) =>
        datacenter.Id <= atStart.LastDatacenter && options.Addresses.TryGetValue(datacenter.Name, out var configured) ? configured
        : PeerEndpoint.TryParse(datacenter.Address, out var stored) ? [stored]
        : [];

    private string? FindError(Topology topology, DatacenterChange change)
    {
        if (!PeerEndpoint.TryParse(change.Address, out var address) || address.Port == 0)
        {
            return $"The address {change.Address} is not HOST:PORT.";
        }

        if (options.Security.FindErrors([address]) is { Count: > 0 } errors)
        {
            return string.Join(' ', errors);
        }

        if (topology.Datacenters.FirstOrDefault(datacenter => datacenter.Name == change.Name) is { } existing)
        {
            return Find(existing).Contains(address) ? null
                : $"Datacenter {existing.Name} already exists with {(Describe(existing) is { } known ? $"the address {known}" : "no address")}, " +
                  $"not {address}. Nothing was changed. To change its address, remove it and add it again, or restart the other datacenters with " +
                  "the new address in --peers (on Orleans --remotes).";
        }

        // A datacenter that is leaving may be lost, and its successor may have taken over its address.
        var owner = topology.Datacenters.FirstOrDefault(each => !each.IsDraining && each.Name != change.InsteadOf && Find(each).Contains(address));
        return owner is null ? null : $"The address {address} belongs to datacenter {owner.Name}. Give {change.Name} a different address.";
    }
}
