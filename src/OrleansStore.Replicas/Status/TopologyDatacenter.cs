namespace OrleansStore.Service.Status;

/// <summary>A datacenter of the topology.</summary>
/// <param name="Id">Its number, which never changes and is never used again.</param>
/// <param name="Name">Its name.</param>
/// <param name="Weight">Its share of the buckets relative to the other weights.</param>
/// <param name="IsDraining">Whether its buckets go to the others.</param>
/// <param name="Buckets">How many buckets it is to hold.</param>
/// <param name="Holds">The topology epoch that it has stored; null if it is unreachable.</param>
public sealed record TopologyDatacenter(DatacenterId Id, string Name, int Weight, bool IsDraining, int Buckets, Epoch? Holds)
{
    /// <summary>Its region; null if it counts as a region of its own.</summary>
    public string? Region { get; init; }

    /// <summary>Its address as the answering datacenter knows it: <c>HOST:PORT</c>; several are separated by commas. Null if that is not known.</summary>
    public string? Address { get; init; }
}
