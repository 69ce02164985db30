namespace OrleansStore.Buckets.Identity;

/// <summary>The result of looking up a request id in a bucket's deduplication tables.</summary>
internal enum Admission
{
    /// <summary>No earlier attempt was decided, so this one may proceed.</summary>
    New = 1,

    /// <summary>An earlier attempt was decided, and its result applies.</summary>
    Answered = 2,

    /// <summary>The id is outside the retention window.</summary>
    Expired = 3,

    /// <summary>The id belongs to a request with different content.</summary>
    Mismatch = 4,

    /// <summary>Storing the result of this request would exceed a limit of the table.</summary>
    Throttled = 5,
}
