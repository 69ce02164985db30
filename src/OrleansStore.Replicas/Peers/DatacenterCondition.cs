namespace OrleansStore.Service.Peers;

/// <summary>
/// The verdict of a silo on its own health. Its replicas do not lead while a healthier one can. The values are part of the wire format: append only.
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

    /// <summary>Operations on its data folder are overdue.</summary>
    StorageSlow = 8,

    /// <summary>An operation on its data folder has not completed for seconds, or its database does not answer.</summary>
    StorageStalled = 16,

    /// <summary>An operation on one of its disks for blocks has not completed for seconds.</summary>
    BlocksStalled = 32,

    /// <summary>It has no link to some silo. Alone this is no fault, because that silo may be down.</summary>
    LinkDown = 64,

    /// <summary>It has no link to a silo that others reach, so these two get no appends from each other.</summary>
    PartlyCutOff = 128,
}
