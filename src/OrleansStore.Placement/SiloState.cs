namespace OrleansStore.Placement;

/// <summary>What an operator has decided about a silo. The values are stored in topologies: append only, and 0 is never valid.</summary>
internal enum SiloState : byte
{
    Active = 1,

    /// <summary>Its replicas and blocks move to the other silos of its datacenter.</summary>
    Draining = 2,

    /// <summary>It will never return. Nothing waits for it, and its links are refused.</summary>
    Lost = 3,
}
