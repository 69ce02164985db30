namespace OrleansStore;

/// <summary>
/// Specifies how a put expresses the expiry of its record. The values are part of the log and wire formats: they are append-only, and 0 is never valid.
/// </summary>
public enum ExpiryKind : byte
{
    /// <summary>The record stays until it is deleted.</summary>
    Never = 1,

    /// <summary>A time to live, counted from the applied time of the command that puts the record.</summary>
    After = 2,

    /// <summary>A point in wall-clock time.</summary>
    At = 3,
}
