namespace OrleansStore.Client.Http.Answers;

/// <summary>The codes of problem details.</summary>
internal static class ProblemCodes
{
    /// <summary>The code of a name; null for one that this release does not know.</summary>
    public static ErrorCode? Parse(string? name) => name switch
    {
        "bad-request" => ErrorCode.BadRequest,
        "cross-bucket" => ErrorCode.CrossBucket,
        "key-too-large" => ErrorCode.KeyTooLarge,
        "not-found" => ErrorCode.NotFound,
        "precondition-failed" => ErrorCode.PreconditionFailed,
        "lock-lost" => ErrorCode.LockLost,
        "lock-held" => ErrorCode.LockHeld,
        "lease-ended" => ErrorCode.LeaseEnded,
        "lease-limit" => ErrorCode.LeaseLimit,
        "quota-exceeded" => ErrorCode.QuotaExceeded,
        "value-too-large" => ErrorCode.ValueTooLarge,
        "idempotency-mismatch" => ErrorCode.IdempotencyMismatch,
        "compacted" => ErrorCode.Compacted,
        "request-expired" => ErrorCode.RequestExpired,
        "unavailable" => ErrorCode.Unavailable,
        "throttled" => ErrorCode.Throttled,
        "disk-full" => ErrorCode.DiskFull,
        "memory-full" => ErrorCode.MemoryFull,
        "not-upgraded" => ErrorCode.NotUpgraded,
        "out-of-range" => ErrorCode.OutOfRange,
        "not-a-number" => ErrorCode.NotANumber,
        "count-differs" => ErrorCode.CountDiffers,
        "range-too-large" => ErrorCode.RangeTooLarge,
        "unsafe" => ErrorCode.Unsafe,
        "keyspace-not-found" => ErrorCode.KeyspaceNotFound,
        "keyspace-differs" => ErrorCode.KeyspaceDiffers,
        "keyspace-deleting" => ErrorCode.KeyspaceDeleting,
        "outcome-unknown" => ErrorCode.OutcomeUnknown,
        "forbidden" => ErrorCode.Forbidden,
        _ => null,
    };
}
