namespace OrleansStore.Client;

/// <summary>A datacenter in the answer of a store.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Name">Its name.</param>
/// <param name="Weight">Its part of the buckets.</param>
/// <param name="State">active or draining.</param>
/// <param name="Buckets">How many buckets it is to hold.</param>
/// <param name="Epoch">The topology that it has; null where it cannot be reached.</param>
public sealed record TopologyMember(int Id, string Name, int Weight, string State, int Buckets, ulong? Epoch)
{
    /// <summary>Its region; null for one of its own.</summary>
    public string? Region { get; init; }

    /// <summary>The address of its peer port, as <c>HOST:PORT</c>; several are separated by commas. Null if the store does not say.</summary>
    public string? Address { get; init; }
}
