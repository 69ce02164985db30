namespace OrleansStore.Service.Peers;

/// <summary>
/// The resources that a datacenter reports as exhausted. Its replicas do not lead while a replica with free capacity can. The values are part of the wire
/// format: append only, and receivers ignore unknown flags.
/// </summary>
[Flags]
public enum DatacenterCondition : uint
{
    /// <summary>It has free capacity, or its release does not report conditions.</summary>
    None = 0,

    /// <summary>Its storage is below the reserve: it refuses writes.</summary>
    DiskFull = 1,

    /// <summary>Its memory is used up: it refuses writes.</summary>
    MemoryFull = 2,

    /// <summary>It has used half of its disk reserve. Leaders refuse the puts that cannot commit without it.</summary>
    DiskNearlyExhausted = 4,
}
