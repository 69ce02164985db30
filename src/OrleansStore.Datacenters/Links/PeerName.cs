namespace OrleansStore.Datacenters.Links;

/// <summary>A datacenter at the other end of a link.</summary>
/// <param name="Datacenter">Its number in the topology.</param>
/// <param name="Name">Its name in the topology.</param>
public readonly record struct PeerName(DatacenterId Datacenter, string Name)
{
    private readonly string? _home;

    /// <summary>The name of the peer's datacenter, which its cluster and its certificate have.</summary>
    internal string Home { get => _home ?? Name; init => _home = value == Name ? null : value; }
}
