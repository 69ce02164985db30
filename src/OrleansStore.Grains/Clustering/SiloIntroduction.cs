namespace OrleansStore.Grains.Clustering;

/// <summary>A silo's description of itself. It can be trusted only as the response from a gateway, whose certificate the caller has checked.</summary>
/// <param name="Store">The store in its folder; 0 if there is none yet.</param>
/// <param name="Datacenter">The name of its datacenter.</param>
/// <param name="Name">Its name.</param>
/// <param name="Gateway">The address in its settings.</param>
[GenerateSerializer, Immutable, Alias("orleansstore.silo-introduction")]
internal sealed record SiloIntroduction(
    [property: Id(0)] UInt128 Store, [property: Id(1)] string Datacenter, [property: Id(2)] string Name, [property: Id(3)] string Gateway)
{
    [Id(4)]
    public ulong Incarnation { get; init; }

    [Id(5)]
    public ulong Epoch { get; init; }

    /// <summary>Its address in the topology of that epoch.</summary>
    [Id(6)]
    public string? Recorded { get; init; }

    /// <summary>The other silos by name, each with the address at which it is linked, or null if it is not.</summary>
    [Id(7)]
    public Dictionary<string, string?> Peers { get; init; } = [];
}
