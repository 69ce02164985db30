namespace OrleansStore.Client;

/// <summary>A datacenter in the topology of a store.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Name">Its name.</param>
/// <param name="Weight">Its relative share of the buckets.</param>
/// <param name="State">Either <c>active</c> or <c>draining</c>.</param>
/// <param name="Buckets">The number of buckets assigned to it.</param>
/// <param name="Epoch">The topology epoch that it has adopted; null if it is unreachable.</param>
public sealed record TopologyMember(int Id, string Name, int Weight, string State, int Buckets, ulong? Epoch)
{
    /// <summary>Its region; null if it counts as a region of its own.</summary>
    public string? Region { get; init; }

    /// <summary>The address of its peer port, as <c>HOST:PORT</c>; several are separated by commas. Null if the store does not say.</summary>
    public string? Address { get; init; }
}
