namespace OrleansStore.Service.Status;

/// <summary>The changes that can be made to a datacenter while the store runs.</summary>
public enum DatacenterChangeKind
{
    /// <summary>The datacenter joins the store and takes its share of the buckets.</summary>
    Add = 1,

    /// <summary>Its buckets move to the other datacenters. It stays connected and still takes part in store-wide agreements.</summary>
    Drain = 2,

    /// <summary>Draining is cancelled, and the datacenter takes buckets again.</summary>
    Resume = 3,

    /// <summary>It leaves the store; it was drained before.</summary>
    Remove = 4,

    /// <summary>It gets another weight or region.</summary>
    Set = 5,
}
