namespace OrleansStore.Buckets.Replicas;

/// <summary>Reads the changes that a replica has applied. It neither wakes the group nor keeps it awake.</summary>
/// <param name="Range">The keys of interest; null for all of the bucket, in all namespaces.</param>
/// <param name="From">The first revision to read, or <see cref="Revision.None"/> to get only the replica's current position.</param>
/// <param name="Waits">Whether the answer may wait until there is such a revision, or the time is up.</param>
/// <param name="Deadline">When the caller stops waiting.</param>
public sealed record HistoryRequest(KeyRange? Range, Revision From, bool Waits, MonotonicTime Deadline) : BucketRequest(Deadline)
{
    /// <summary>An answer ends with the revision that brings it to this many changes.</summary>
    public const int MaxChanges = 1024;

    /// <summary>An answer ends with the revision that brings it to this many bytes of keys and values.</summary>
    public const int MaxBytes = 256 * 1024;

    /// <summary>
    /// Allows the answer to end within its first revision, and gives the number of that revision's events to skip. Null requests whole revisions. It needs
    /// feature level 4 of the data.
    /// </summary>
    internal int? Offset { get; init; }

    /// <summary>Whether the pieces after the first may lack previous records. Those of one deletion can be as large as the bucket.</summary>
    internal bool OmitsPrevious { get; init; }
}
