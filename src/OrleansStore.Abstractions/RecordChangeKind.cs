namespace OrleansStore;

/// <summary>The kind of change to a record. The values are part of the wire format: they are append-only, and 0 is never valid.</summary>
public enum RecordChangeKind : byte
{
    /// <summary>It was created or replaced.</summary>
    Put = 1,

    /// <summary>It was deleted.</summary>
    Delete = 2,

    /// <summary>The record expired.</summary>
    Expire = 3,
}
