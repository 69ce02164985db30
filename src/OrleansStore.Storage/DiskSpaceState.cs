namespace OrleansStore.Storage;

/// <summary>The operations that the free space on the volume allows.</summary>
public enum DiskSpaceState
{
    /// <summary>All operations are allowed.</summary>
    Ample = 1,

    /// <summary>
    /// Below the reserve. Client writes are refused with <see cref="ErrorCode.DiskFull"/>. Reads, deletes, snapshots and compaction continue.
    /// </summary>
    Low = 2,

    /// <summary>
    /// Below a quarter of the reserve. The log accepts no entries, so that the writes that free space (hard states, compaction, copying forward) still fit.
    /// </summary>
    Critical = 3,
}
