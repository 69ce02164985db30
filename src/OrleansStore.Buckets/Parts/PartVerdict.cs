namespace OrleansStore.Buckets.Parts;

/// <summary>A decision or query about an attempt, sent to a bucket. The values are part of the log and wire formats: append only, 0 is never valid.</summary>
public enum PartVerdict : byte
{
    /// <summary>Commits the part, because all buckets have voted yes.</summary>
    Commit = 1,

    /// <summary>Aborts the part, because a bucket has a no vote in its log. A timeout alone never justifies this.</summary>
    Abort = 2,

    /// <summary>Queries the vote. A bucket that has not voted now votes no.</summary>
    Settle = 3,

    /// <summary>Queries the vote without forcing one. A bucket that has not voted may still vote yes.</summary>
    Ask = 4,
}
