namespace OrleansStore;

/// <summary>The status of a write. The values are part of the log, snapshot and wire formats: they are append-only, and 0 is never valid.</summary>
public enum WriteStatus : byte
{
    /// <summary>The write is committed and applied.</summary>
    Applied = 1,

    /// <summary>A guard did not hold; <see cref="WriteResult.FailedGuard"/> names it. Nothing changed.</summary>
    PreconditionFailed = 2,

    /// <summary>The replica is not the leader. Nothing changed; retry at the leader.</summary>
    NotLeader = 3,

    /// <summary>The write may or may not take effect. Retry only with the same request id, or ask for the outcome.</summary>
    OutcomeUnknown = 4,

    /// <summary>All operations were deletes and none of their keys had a record. Nothing changed.</summary>
    NotFound = 5,

    /// <summary>
    /// The bucket no longer remembers the request id: the client already acknowledged the result, or the session has ended. This attempt changed nothing, and
    /// the outcome of earlier attempts can no longer be determined.
    /// </summary>
    RequestExpired = 6,

    /// <summary>The request id was already used for a request with different content. Nothing changed.</summary>
    IdempotencyMismatch = 7,

    /// <summary>
    /// A limit was reached. This attempt changed nothing; retry with the same id after a delay. If another attempt is in flight, this status is not the outcome
    /// of the request.
    /// </summary>
    Throttled = 8,

    /// <summary>An earlier outcome query settled the request as never applied. Nothing changed, and no later attempt will be applied.</summary>
    NeverApplied = 9,

    /// <summary>The write was not proposed because no leader with a quorum could be reached. Nothing changed.</summary>
    Unavailable = 10,

    /// <summary>The write was not proposed because the disk reserve is used up. Nothing changed.</summary>
    DiskFull = 11,

    /// <summary>
    /// The write was not proposed because it would make the store larger and memory is used up; <see cref="WriteResult.Memory"/> has the numbers. Nothing
    /// changed.
    /// </summary>
    MemoryFull = 12,

    /// <summary>
    /// The write was not proposed because it needs a feature that not all members of the bucket support: an older release is running or may return. Nothing
    /// changed.
    /// </summary>
    NotUpgraded = 13,

    /// <summary>An increment would leave its bounds; <see cref="WriteResult.FailedStep"/> names it. Nothing changed.</summary>
    OutOfRange = 14,

    /// <summary>An increment found a record that holds no number; <see cref="WriteResult.FailedStep"/> names it. Nothing changed.</summary>
    NotANumber = 15,

    /// <summary>
    /// The write was not proposed because a range that it compares or counts has more than <see cref="StoreLimits.MaxRangeRecords"/> records. Nothing changed.
    /// </summary>
    RangeTooLarge = 16,

    /// <summary>A guard names a lock that its holder has lost. Nothing changed.</summary>
    LockLost = 17,

    /// <summary>The lock is held by another caller, and the request does not wait or the wait queue is full. Nothing changed.</summary>
    LockHeld = 18,

    /// <summary>A put names a lease that has ended or that its bucket does not know. Nothing changed.</summary>
    LeaseEnded = 19,

    /// <summary>
    /// The lease has <see cref="StoreLimits.MaxLeaseRecords"/> records in the bucket, or the bucket <see cref="StoreLimits.MaxLeases"/> leases. Nothing
    /// changed.
    /// </summary>
    LeaseLimit = 20,

    /// <summary>The keyspace has used up its quota, and the write would make it larger. Nothing was proposed.</summary>
    QuotaExceeded = 21,

    /// <summary>A keyspace of the transaction is being deleted. Nothing changed.</summary>
    KeyspaceDeleting = 22,

    /// <summary>A document would have the same value as another in a unique index. Nothing changed.</summary>
    DuplicateValue = 23,

    /// <summary>A document does not fit the schema of its collection, or a schema is invalid. Nothing changed.</summary>
    InvalidDocument = 24,

    /// <summary>The write gains unique values that the router must first claim in other buckets. Nothing changed. Callers never get this status.</summary>
    ClaimsNeeded = 25,
}
