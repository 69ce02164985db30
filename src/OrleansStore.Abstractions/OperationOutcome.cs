namespace OrleansStore;

/// <summary>
/// The outcome of one operation of an applied transaction. The values are part of the log and wire formats: they are append-only, and 0 is never valid.
/// </summary>
public enum OperationOutcome : byte
{
    /// <summary>A put created a record.</summary>
    Created = 1,

    /// <summary>A put replaced an existing record.</summary>
    Replaced = 2,

    /// <summary>A delete removed a record.</summary>
    Deleted = 3,

    /// <summary>A delete found no record and changed nothing.</summary>
    Missing = 4,

    /// <summary>A read was performed. Its result is in <see cref="WriteResult.Steps"/>.</summary>
    Read = 5,

    /// <summary>An increment was applied. The new number is in <see cref="WriteResult.Steps"/>.</summary>
    Incremented = 6,

    /// <summary>
    /// The lock is held by another caller, and the request joined the wait queue. A request that acquires the lock at once has the outcome
    /// <see cref="Created"/>.
    /// </summary>
    Waiting = 7,

    /// <summary>Records of a range were removed. <see cref="WriteResult.Steps"/> reports how many, and whether more remain.</summary>
    RangeDeleted = 8,
}
