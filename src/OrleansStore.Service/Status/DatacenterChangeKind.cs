namespace OrleansStore.Service.Status;

/// <summary>What can become of a datacenter while the store runs.</summary>
public enum DatacenterChangeKind
{
    /// <summary>It joins the store, and takes its part of the buckets.</summary>
    Add = 1,

    /// <summary>Its buckets go to the others. It stays linked, and takes part in agreements.</summary>
    Drain = 2,

    /// <summary>It is not to be drained any more, and takes buckets again.</summary>
    Resume = 3,

    /// <summary>It leaves the store; it was drained before.</summary>
    Remove = 4,

    /// <summary>It gets another weight or region.</summary>
    Set = 5,
}
