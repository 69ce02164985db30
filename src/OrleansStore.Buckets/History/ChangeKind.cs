namespace OrleansStore.Buckets.History;

/// <summary>The kind of change to a key. The values are part of the snapshot and wire formats: append only, 0 is never valid.</summary>
public enum ChangeKind : byte
{
    /// <summary>The record was created or replaced.</summary>
    Put = 1,

    /// <summary>The record was deleted.</summary>
    Delete = 2,

    /// <summary>The record expired.</summary>
    Expired = 3,
}
