namespace OrleansStore;

/// <summary>The outcome of an <see cref="OrderedStep"/>. The values are part of the snapshot and wire formats: append-only, and 0 is never valid.</summary>
internal enum StepOutcome : byte
{
    Created = 1,
    Replaced = 2,

    /// <summary>A put with <see cref="PutOptions.SkipIfEqual"/> found an equal record.</summary>
    Unchanged = 3,

    /// <summary>A deletion removed <see cref="OrderedStepResult.Count"/> records, possibly none.</summary>
    Deleted = 4,

    Read = 5,
    Then = 6,
    Otherwise = 7,

    /// <summary>A step of another kind succeeded.</summary>
    Done = 8,

    /// <summary>A required condition is false. <see cref="OrderedStepResult.Count"/> is its index. This and all later values are failures.</summary>
    ConditionFailed = 9,

    /// <summary>A put with <see cref="PutOptions.MustExist"/> found no record.</summary>
    KeyNotFound = 10,

    /// <summary>A put names a lease that does not exist.</summary>
    LeaseNotFound = 11,

    /// <summary>The revision of a read is below the compaction mark or the history, or that of a compaction is not above the mark.</summary>
    Compacted = 12,

    /// <summary>The revision of a read or a compaction is above that of the bucket.</summary>
    FutureRevision = 13,

    /// <summary>
    /// The step exceeds <see cref="OrderedTransaction.MaxResultBytes"/>, <see cref="OrderedTransaction.MaxVisitedRecords"/> or the number of records that its
    /// lease may have.
    /// </summary>
    TooLarge = 14,
}
