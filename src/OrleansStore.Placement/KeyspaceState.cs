namespace OrleansStore.Placement;

/// <summary>The lifecycle state of a keyspace. The values are stored in topologies: append only, and 0 is never valid.</summary>
public enum KeyspaceState : byte
{
    /// <summary>The keyspace serves requests.</summary>
    Active = 1,

    /// <summary>The keyspace is being deleted. It serves no requests, its buckets are being emptied, and its name is still reserved.</summary>
    Deleting = 2,
}
