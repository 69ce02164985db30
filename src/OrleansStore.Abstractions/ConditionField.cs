namespace OrleansStore;

/// <summary>The field that a <see cref="StepCondition"/> tests. The values are part of the log and wire formats: append-only, and 0 is never valid.</summary>
internal enum ConditionField : byte
{
    Version = 1,
    CreateRevision = 2,
    ModifyRevision = 3,

    /// <summary>The low 64 bits of the lease id as a signed number; 0 for a record without a lease.</summary>
    LeaseNumber = 4,

    Value = 5,

    /// <summary>The whole lease id.</summary>
    Lease = 6,

    /// <summary>The number of records in the range.</summary>
    Count = 7,
}
