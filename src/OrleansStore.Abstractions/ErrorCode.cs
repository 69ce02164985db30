namespace OrleansStore;

/// <summary>
/// Why a request or an operation of the environment failed. The values are part of the wire format: they are append-only, and 0 is never valid.
/// </summary>
/// <remarks>Codes below 100 are responses to requests and have a name in the REST facade. Codes from 100 describe the process and its environment.</remarks>
public enum ErrorCode
{
    /// <summary>The request is malformed. REST: <c>bad-request</c>.</summary>
    BadRequest = 1,

    /// <summary>The keys or ranges span several buckets, but the request works in a single bucket only. REST: <c>cross-bucket</c>.</summary>
    CrossBucket = 2,

    /// <summary>A key is empty or too long. REST: <c>key-too-large</c>.</summary>
    KeyTooLarge = 3,

    /// <summary>The key does not exist. REST: <c>not-found</c>.</summary>
    NotFound = 4,

    /// <summary>A guard did not hold; nothing changed. REST: <c>precondition-failed</c>.</summary>
    PreconditionFailed = 5,

    /// <summary>A value is too long. REST: <c>value-too-large</c>.</summary>
    ValueTooLarge = 6,

    /// <summary>The request id was used for another request. REST: <c>idempotency-mismatch</c>.</summary>
    IdempotencyMismatch = 7,

    /// <summary>The request id is older than the deduplication window. REST: <c>request-expired</c>.</summary>
    RequestExpired = 8,

    /// <summary>No leader or quorum can be reached; the write was not proposed. REST: <c>unavailable</c>.</summary>
    Unavailable = 9,

    /// <summary>A limit was reached; the write was not proposed. REST: <c>throttled</c>.</summary>
    Throttled = 10,

    /// <summary>Free disk space is below the reserve; the write was not proposed. REST: <c>disk-full</c>.</summary>
    DiskFull = 11,

    /// <summary>The write was proposed and may still commit. REST: <c>outcome-unknown</c>.</summary>
    OutcomeUnknown = 12,

    /// <summary>The principal may not do this. REST: <c>forbidden</c>.</summary>
    Forbidden = 13,

    /// <summary>Memory is used up; the write, which would make the store larger, was not proposed. REST: <c>memory-full</c>.</summary>
    MemoryFull = 14,

    /// <summary>The request needs a feature that not all datacenters support yet; nothing was proposed. REST: <c>not-upgraded</c>.</summary>
    NotUpgraded = 15,

    /// <summary>The history does not reach back to the requested revision or time. REST: <c>compacted</c>.</summary>
    Compacted = 16,

    /// <summary>An increment would leave its bounds; nothing changed. REST: <c>out-of-range</c>.</summary>
    OutOfRange = 17,

    /// <summary>An increment found a record that holds no number; nothing changed. REST: <c>not-a-number</c>.</summary>
    NotANumber = 18,

    /// <summary>The caller has lost the lock that protects its write; nothing changed. REST: <c>lock-lost</c>.</summary>
    LockLost = 19,

    /// <summary>Another caller holds the lock. REST: <c>lock-held</c>.</summary>
    LockHeld = 20,

    /// <summary>A range that a transaction compares or counts has too many records; nothing was proposed. REST: <c>range-too-large</c>.</summary>
    RangeTooLarge = 21,

    /// <summary>The lease named in the write has ended; nothing changed. REST: <c>lease-ended</c>.</summary>
    LeaseEnded = 22,

    /// <summary>The limit on records per lease, or on leases, was reached; nothing changed. REST: <c>lease-limit</c>.</summary>
    LeaseLimit = 23,

    /// <summary>The number of records differs from the expected number; nothing changed. REST: <c>count-differs</c>.</summary>
    CountDiffers = 24,

    /// <summary>The request would remove replicas that are still needed, or is insecure; nothing changed. REST: <c>unsafe</c>.</summary>
    Unsafe = 25,

    /// <summary>The store has no keyspace of that name. REST: <c>keyspace-not-found</c>.</summary>
    KeyspaceNotFound = 26,

    /// <summary>The keyspace exists, and an immutable setting differs from the request; nothing changed. REST: <c>keyspace-differs</c>.</summary>
    KeyspaceDiffers = 27,

    /// <summary>The keyspace is being deleted. REST: <c>keyspace-deleting</c>.</summary>
    KeyspaceDeleting = 28,

    /// <summary>The keyspace has used up its quota of bytes.</summary>
    QuotaExceeded = 29,

    /// <summary>The request has no credential, or one that is unknown, expired or revoked. REST: <c>unauthenticated</c>.</summary>
    Unauthenticated = 30,

    /// <summary>The datacenter cannot confirm that its users and roles are current; nothing was proposed. REST: <c>access-stale</c>.</summary>
    AccessStale = 31,

    /// <summary>Part of a file is damaged in all copies. REST: <c>file-damaged</c>.</summary>
    FileDamaged = 32,

    /// <summary>The bytes of a file do not have the checksum that the caller gave; nothing changed. REST: <c>checksum-mismatch</c>.</summary>
    ChecksumMismatch = 33,

    /// <summary>Another write changed the file during the request; nothing changed. REST: <c>file-changed</c>.</summary>
    FileChanged = 34,

    /// <summary>The upload is unknown, or has been committed, aborted or has expired. REST: <c>upload-not-found</c>.</summary>
    UploadNotFound = 35,

    /// <summary>A commit names a part that the upload does not have; nothing changed. REST: <c>invalid-part</c>.</summary>
    InvalidPart = 36,

    /// <summary>A part of a backup is missing or was altered. REST: <c>backup-damaged</c>.</summary>
    BackupDamaged = 37,

    /// <summary>A document would have the same value as another in a unique index.</summary>
    DuplicateValue = 38,

    /// <summary>A document does not fit the schema of its collection, or a schema is invalid.</summary>
    InvalidDocument = 39,

    /// <summary>A query names an index that is being built, has failed or was dropped. Only the first is transient.</summary>
    IndexNotReady = 40,

    /// <summary>A write or fsync of the store's own files failed. The storage accepts nothing until the process is restarted.</summary>
    StorageFailed = 100,

    /// <summary>Another process, or another part of this one, holds the data folder.</summary>
    DataFolderInUse = 101,

    /// <summary>A file has a format version that this release does not know.</summary>
    UnsupportedFormat = 102,

    /// <summary>A file belongs to another store, datacenter or incarnation.</summary>
    IdentityMismatch = 103,

    /// <summary>A newer writer of the same replica took over.</summary>
    WriterFenced = 104,

    /// <summary>The storage was closed.</summary>
    Closed = 105,

    /// <summary>
    /// The data folder or database was restored to an earlier state, or must be emptied for that reason. The datacenter must be restarted, in the same process
    /// or in a new one.
    /// </summary>
    DataOutdated = 106,
}
