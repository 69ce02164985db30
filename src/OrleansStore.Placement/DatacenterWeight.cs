namespace OrleansStore.Placement;

/// <summary>The properties of a datacenter that the ring uses.</summary>
/// <param name="Id">The datacenter.</param>
/// <param name="Weight">In [1, <see cref="Datacenter.MaxWeight"/>].</param>
public readonly record struct DatacenterWeight(DatacenterId Id, int Weight)
{
    /// <summary>A number shared by the datacenters of one region, or 0 if the datacenter is alone in its region.</summary>
    internal byte Region { get; init; }
}
