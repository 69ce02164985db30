namespace OrleansStore;

/// <summary>
/// The condition that a <see cref="Guard"/> tests. The values are part of the log and wire formats: they are append-only, and 0 is never valid.
/// </summary>
public enum GuardKind : byte
{
    /// <summary>The key has a record (<c>If-Match: *</c>).</summary>
    Exists = 1,

    /// <summary>The key has no record (<c>If-None-Match: *</c>).</summary>
    NotExists = 2,

    /// <summary>The key has a record whose modify revision is one of the listed ones (<c>If-Match</c> with a list).</summary>
    RevisionIn = 3,

    /// <summary>The key has no record, or one whose modify revision is none of the listed ones (<c>If-None-Match</c> with a list).</summary>
    RevisionNotIn = 4,

    /// <summary>The key has a record with exactly this value.</summary>
    ValueEquals = 5,

    /// <summary>The key is an entry in the wait queue of a lock (<see cref="LockToken"/>), and that entry holds the lock.</summary>
    HoldsLock = 6,

    /// <summary>A field of the key's record satisfies a comparison.</summary>
    Compare = 7,

    /// <summary>A field of every record with a key prefix, or the number of those records, satisfies a comparison.</summary>
    CompareRange = 8,

    /// <summary>The time of the key's bucket is before a deadline. Only the store itself uses it, for the records of files.</summary>
    Before = 9,
}
