namespace OrleansStore;

/// <summary>The kind of a <see cref="RecordOwner"/>. The values are part of the log and wire formats: they are append-only, and 0 is never valid.</summary>
public enum RecordOwnerKind : byte
{
    /// <summary>A lease. The record is deleted when the lease ends.</summary>
    Lease = 1,

    /// <summary>The intent of a transaction over several buckets.</summary>
    Intent = 2,
}
