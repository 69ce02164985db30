namespace OrleansStore;

/// <summary>
/// The field that a <see cref="GuardKind.Compare"/> or <see cref="GuardKind.CompareRange"/> guard tests. The values stand in logs and on the wire: append only,
/// 0 is never valid.
/// </summary>
public enum CompareField : byte
{
    /// <summary>The revision that created the record; 0 if the record does not exist.</summary>
    CreateRevision = 1,

    /// <summary>The revision that last changed the record; 0 if the record does not exist.</summary>
    Revision = 2,

    /// <summary>The number of puts since the record was created; 0 if the record does not exist.</summary>
    Version = 3,

    /// <summary>The value, compared byte by byte. If the record does not exist, only "not equal" holds.</summary>
    Value = 4,

    /// <summary>How many records a range has.</summary>
    Count = 5,

    /// <summary>The lease that the record belongs to. A key without a record belongs to none.</summary>
    Lease = 6,

    /// <summary>The version of the collection that the bucket of a document's key enforces; <see cref="long.MaxValue"/> if it enforces none.</summary>
    Schema = 7,

    /// <summary>The number of documents that have a unique value or are about to, apart from those of the same write. A lookup returns its key.</summary>
    Holders = 8,
}
