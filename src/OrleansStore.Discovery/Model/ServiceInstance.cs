using System.Collections.Immutable;

namespace OrleansStore.Discovery.Model;

/// <summary>One running copy of a service.</summary>
/// <param name="Id">The id, which is unique within the node.</param>
/// <param name="Service">The name of the service, which is compared without regard to case.</param>
internal sealed record ServiceInstance(string Id, string Service) : RegistryItem
{
    /// <summary>An IP address or a host name; empty if the instance has the address of its node.</summary>
    public string Address { get; init; } = "";

    /// <summary>The port; 0 if there is none.</summary>
    public int Port { get; init; }

    /// <summary>The datacenter that runs its checks. If it is empty in a registration, it becomes the datacenter of the registration's node.</summary>
    public string Datacenter { get; init; } = "";

    public ImmutableArray<string> Tags { get; init; } = [];

    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Further addresses by purpose, such as <c>wan</c>.</summary>
    public ImmutableSortedDictionary<string, TaggedAddress> TaggedAddresses { get; init; } = ImmutableSortedDictionary<string, TaggedAddress>.Empty;

    /// <summary>Its share of the requests while all its checks pass.</summary>
    public int PassingWeight { get; init; } = 1;

    /// <summary>Its share of the requests while a check warns.</summary>
    public int WarningWeight { get; init; } = 1;

    /// <summary>Consul's flag of the same name. The registry only stores it.</summary>
    public bool EnableTagOverride { get; init; }
}

/// <summary>A further address of an instance.</summary>
internal sealed record TaggedAddress(string Address, int Port);
