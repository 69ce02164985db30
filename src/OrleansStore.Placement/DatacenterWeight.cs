namespace OrleansStore.Placement;

/// <summary>What the ring needs to know of a datacenter.</summary>
/// <param name="Id">The datacenter.</param>
/// <param name="Weight">In [1, <see cref="Datacenter.MaxWeight"/>].</param>
public readonly record struct DatacenterWeight(DatacenterId Id, int Weight)
{
    /// <summary>A number that it shares with the other datacenters of its region; 0 where it is alone there.</summary>
    internal byte Region { get; init; }
}
