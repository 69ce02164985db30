using System.Collections.Immutable;
using OrleansStore.Contract;

namespace OrleansStore.Http.Problems;

/// <summary>Every error of the facade, and the one place where the statuses of the store are mapped to them.</summary>
/// <remarks>
/// Status 503 means that a write was provably not proposed. A write that is not known to have failed always gets 504 <c>outcome-unknown</c>
/// (invariant "unknown is not failed").
/// </remarks>
internal static class ProblemTypes
{
    public static readonly ProblemType BadRequest = new("bad-request", 400, "The request is malformed.");
    public static readonly ProblemType CrossBucket = new("cross-bucket", 400, "The keys do not share a bucket.");
    public static readonly ProblemType RangeTooLarge = new("range-too-large", 400, "The range has too many records; nothing was proposed.");
    public static readonly ProblemType KeyTooLarge = new("key-too-large", 400, "The key is too long.");
    public static readonly ProblemType Unauthenticated = new("unauthenticated", 401, "The request needs a valid credential.");
    public static readonly ProblemType Forbidden = new("forbidden", 403, "The caller is not allowed to do this.");
    public static readonly ProblemType NotFound = new("not-found", 404, "The resource does not exist.");
    public static readonly ProblemType MethodNotAllowed = new("method-not-allowed", 405, "The resource does not have this method.");
    public static readonly ProblemType NotANumber = new("not-a-number", 409, "The record holds no number; nothing changed.");
    public static readonly ProblemType Unsafe = new("unsafe", 409, "The change would remove replicas that are needed, or is insecure; nothing changed.");
    public static readonly ProblemType KeyspaceNotFound = new("keyspace-not-found", 404, "There is no such keyspace.");
    public static readonly ProblemType KeyspaceDiffers = new("keyspace-differs", 409, "A different keyspace has this name; nothing changed.");
    public static readonly ProblemType KeyspaceDeleting = new("keyspace-deleting", 409, "The keyspace is being deleted.");
    public static readonly ProblemType RequestExpired = new("request-expired", 410, "The request id can no longer be used.");
    public static readonly ProblemType Compacted = new("compacted", 410, "The history does not go back that far.");
    public static readonly ProblemType PreconditionFailed = new("precondition-failed", 412, "A precondition did not hold; nothing changed.");
    public static readonly ProblemType CountDiffers = new("count-differs", 412, "The number of records is not as expected; nothing changed.");
    public static readonly ProblemType LockHeld = new("lock-held", 409, "Others hold the lock.");
    public static readonly ProblemType LockLost = new("lock-lost", 412, "The lock is lost; nothing changed.");
    public static readonly ProblemType LeaseEnded = new("lease-ended", 412, "The lease has ended; nothing changed.");
    public static readonly ProblemType LeaseLimit = new("lease-limit", 409, "The lease has too many records, or there are too many leases; nothing changed.");
    public static readonly ProblemType QuotaExceeded = new("quota-exceeded", 409, "The keyspace has used up its quota; nothing was proposed.");
    public static readonly ProblemType OutOfRange = new("out-of-range", 412, "The number would leave its bounds; nothing changed.");
    public static readonly ProblemType ValueTooLarge = new("value-too-large", 413, "The value or body is too long.");
    public static readonly ProblemType UnsupportedEncoding = new("unsupported-encoding", 415, "The body must not have a content encoding.");
    public static readonly ProblemType IdempotencyMismatch = new("idempotency-mismatch", 422, "The request id was used for another request.");
    public static readonly ProblemType TooManyFailures = new("too-many-failures", 429, "Too many bad credentials came from this address.");
    public static readonly ProblemType Internal = new("internal-error", 500, "The request failed because of an internal error.");
    public static readonly ProblemType Unavailable = new("unavailable", 503, "The store cannot serve this now; nothing was proposed.");
    public static readonly ProblemType Throttled = new("throttled", 503, "A limit was reached; nothing was proposed.");
    public static readonly ProblemType DiskFull = new("disk-full", 503, "The disk reserve is used up; nothing was proposed.");
    public static readonly ProblemType MemoryFull = new("memory-full", 503, "The memory for records is used up; nothing was proposed.");
    public static readonly ProblemType NotUpgraded = new("not-upgraded", 503, "Not all datacenters support this yet; nothing was proposed.");
    public static readonly ProblemType AccessStale = new("access-stale", 503, "The caller's rights cannot be confirmed now; nothing was proposed.");
    public static readonly ProblemType OutcomeUnknown = new("outcome-unknown", 504, "The request may or may not have taken effect.");
    public static readonly ProblemType ChecksumMismatch = new("checksum-mismatch", 400, "The bytes do not have the given checksum; nothing changed.");
    public static readonly ProblemType InvalidPart = new("invalid-part", 400, "The upload does not have a part that the commit names; nothing changed.");
    public static readonly ProblemType UploadNotFound = new("upload-not-found", 404, "The upload does not exist, or has ended.");
    public static readonly ProblemType FileChanged = new("file-changed", 409, "Another write changed the file during the request; nothing changed.");
    public static readonly ProblemType RangeNotSatisfiable = new("range-not-satisfiable", 416, "The range starts after the end of the file.");
    public static readonly ProblemType FileDamaged = new("file-damaged", 500, "Part of the file is damaged in all copies.");
    public static readonly ProblemType BackupDamaged = new("backup-damaged", 422, "A part of the backup is missing or was altered.");
    public static readonly ProblemType DuplicateValue = new("duplicate-value", 409, "Another document has this unique value; nothing changed.");
    public static readonly ProblemType InvalidDocument = new("invalid-document", 422, "The document does not fit its collection; nothing changed.");
    public static readonly ProblemType IndexNotReady = new("index-not-ready", 409, "The index is being built, has failed or was dropped.");

    public static readonly ImmutableArray<ProblemType> All =
    [
        BadRequest, CrossBucket, RangeTooLarge, KeyTooLarge, Unauthenticated, Forbidden, NotFound, MethodNotAllowed, LockHeld, LeaseLimit, NotANumber, Unsafe,
        RequestExpired, Compacted, PreconditionFailed, CountDiffers, LockLost, LeaseEnded, OutOfRange,
        KeyspaceNotFound, KeyspaceDiffers, KeyspaceDeleting, QuotaExceeded, ValueTooLarge, UnsupportedEncoding, IdempotencyMismatch,
        TooManyFailures, Internal, Unavailable, Throttled, DiskFull, MemoryFull, NotUpgraded, AccessStale, OutcomeUnknown,
        ChecksumMismatch, InvalidPart, UploadNotFound, FileChanged, RangeNotSatisfiable, FileDamaged, BackupDamaged, DuplicateValue, InvalidDocument,
        IndexNotReady,
    ];

    /// <summary>
    /// The problem of a write; null for <see cref="WriteStatus.Applied"/>. A status from a later version maps to an unknown outcome, which promises nothing.
    /// </summary>
    public static ProblemType? Of(WriteStatus status) => status switch
    {
        WriteStatus.Applied => null,
        WriteStatus.PreconditionFailed => PreconditionFailed,
        WriteStatus.LockLost => LockLost,
        WriteStatus.LockHeld => LockHeld,
        WriteStatus.LeaseEnded => LeaseEnded,
        WriteStatus.LeaseLimit => LeaseLimit,
        WriteStatus.QuotaExceeded => QuotaExceeded,
        WriteStatus.KeyspaceDeleting => KeyspaceDeleting,
        WriteStatus.NotLeader or WriteStatus.Unavailable or WriteStatus.ClaimsNeeded => Unavailable,
        WriteStatus.NotFound => NotFound,
        WriteStatus.RequestExpired or WriteStatus.NeverApplied => RequestExpired,
        WriteStatus.IdempotencyMismatch => IdempotencyMismatch,
        WriteStatus.Throttled => Throttled,
        WriteStatus.DiskFull => DiskFull,
        WriteStatus.MemoryFull => MemoryFull,
        WriteStatus.NotUpgraded => NotUpgraded,
        WriteStatus.OutOfRange => OutOfRange,
        WriteStatus.NotANumber => NotANumber,
        WriteStatus.DuplicateValue => DuplicateValue,
        WriteStatus.InvalidDocument => InvalidDocument,
        WriteStatus.RangeTooLarge => RangeTooLarge,
        _ => OutcomeUnknown,
    };

    /// <summary>The problem of a read; null for <see cref="ReadStatus.Found"/>.</summary>
    public static ProblemType? Of(ReadStatus status) => status switch
    {
        ReadStatus.Found => null,
        ReadStatus.NotFound => NotFound,
        ReadStatus.Throttled => Throttled,
        ReadStatus.Compacted => Compacted,
        ReadStatus.NotReached => BadRequest,
        _ => Unavailable,
    };

    /// <summary>The problem of an outcome query, or null if it was answered. Without an answer, the outcome of the write remains unknown.</summary>
    public static ProblemType? Of(OutcomeStatus status) => status switch
    {
        OutcomeStatus.Applied or OutcomeStatus.Rejected or OutcomeStatus.NeverApplied or OutcomeStatus.Expired => null,
        OutcomeStatus.Throttled => Throttled,
        OutcomeStatus.NotLeader or OutcomeStatus.Unavailable => Unavailable,
        _ => OutcomeUnknown,
    };

    /// <summary>The problem for an error code. Null for environment errors, which say nothing about the outcome of a request.</summary>
    public static ProblemType? Of(ErrorCode code) => WireNames.Of(code) is { } name ? All.Single(type => type.Code == name) : null;
}
