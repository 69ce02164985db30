namespace OrleansStore;

/// <summary>The status that an outcome query returns. The values are part of the wire format: they are append-only, and 0 is never valid.</summary>
public enum OutcomeStatus : byte
{
    /// <summary>The request took effect. <see cref="OutcomeResult.Result"/> is its original result.</summary>
    Applied = 1,

    /// <summary>
    /// The request was decided and changed nothing, because a guard failed or there was nothing to delete. <see cref="OutcomeResult.Result"/> is its original
    /// result.
    /// </summary>
    Rejected = 2,

    /// <summary>The request was not applied, and every later attempt of it is refused.</summary>
    NeverApplied = 3,

    /// <summary>
    /// The bucket no longer has the outcome: the client acknowledged the result, or the session or deduplication window has ended. A late attempt of a
    /// session's request is refused.
    /// </summary>
    Expired = 4,

    /// <summary>A limit was reached, and the outcome is not settled. Retry after a delay.</summary>
    Throttled = 5,

    /// <summary>The replica is not the leader, and the outcome is not settled. Send the query to the leader.</summary>
    NotLeader = 6,

    /// <summary>No leader with a quorum could be reached; nothing was settled.</summary>
    Unavailable = 7,

    /// <summary>The query itself timed out. It is safe to retry.</summary>
    Unknown = 8,
}
