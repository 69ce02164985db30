namespace OrleansStore.Cli.Transfer;

/// <summary>The outcome of importing one record.</summary>
internal enum ImportOutcome
{
    Written = 0,

    /// <summary>The key has a record, which was left alone.</summary>
    Existing = 1,

    /// <summary>The record is on a line that <c>--skip</c> leaves out.</summary>
    Skipped = 2,

    /// <summary>The record belongs to a keyspace that was not selected.</summary>
    NotSelected = 3,

    /// <summary>The record expired after the export.</summary>
    Expired = 4,

    /// <summary>The lease of the record does not exist in the target keyspace, and the file gives it no other end.</summary>
    LeaseEnded = 5,

    /// <summary>The record is a document or a schema that its collection refuses.</summary>
    Refused = 6,

    /// <summary>The record belongs to a queue whose jobs may have been completed since the export.</summary>
    BelongsToQueue = 7,
}
