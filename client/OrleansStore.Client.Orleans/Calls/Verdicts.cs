using OrleansStore.Client.Retries;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Indexes;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Classifies the results of a router: final, worth a retry, or unknown.</summary>
internal static class Verdicts
{
    private const string Throttled = "The store is overloaded, or a transaction holds a lock on the key. Try again later.";
    private const string Unavailable = "The store cannot serve the request now. Try again later.";

    public static Attempt<StoreItem?> OfGet(ReadResult result) => result switch
    {
        { Status: ReadStatus.Found, Record: { } record } => Attempt<StoreItem?>.Answered(StoreItems.Of(record)),
        { Status: ReadStatus.NotFound } => Attempt<StoreItem?>.Answered(null),
        _ => NotServed<StoreItem?>(result.Status == ReadStatus.Throttled, result.RetryAfter),
    };

    public static Attempt<ScanAnswer> OfPage(ScanRequest request, ScanAnswer page) => OfPage(request, page, page);

    public static Attempt<T> OfPage<T>(ScanRequest request, ScanAnswer page, T result) => page.Status switch
    {
        ReadStatus.Found => Attempt<T>.Answered(result),
        ReadStatus.Compacted => Refused<T>(
            ErrorCode.Compacted,
            $"The history reaches back only to {(request.Moment.Time is null ? $"revision {page.OldestRevision}" : $"{page.OldestTime}")}."),
        ReadStatus.NotReached => Refused<T>(ErrorCode.BadRequest, "The bucket has not reached the requested revision yet."),
        _ => NotServed<T>(page.Status == ReadStatus.Throttled, page.RetryAfter),
    };

    public static Attempt<OutcomeResult> OfOutcome(OutcomeResult result) => result.Status switch
    {
        OutcomeStatus.Applied or OutcomeStatus.Rejected or OutcomeStatus.NeverApplied or OutcomeStatus.Expired => Attempt<OutcomeResult>.Answered(result),
        OutcomeStatus.Throttled => NotServed<OutcomeResult>(isThrottled: true, result.Result?.RetryAfter),
        OutcomeStatus.NotLeader or OutcomeStatus.Unavailable => NotServed<OutcomeResult>(isThrottled: false, retryAfter: null),
        _ => Lost<OutcomeResult>(ErrorCode.OutcomeUnknown, "The store did not determine the outcome in time. Query it again."),
    };

    // A delete of a missing record is not a failure. The outcome of each operation reports it.
    public static Attempt<WriteOutcome> OfWrite(int guardCount, RequestId id, WriteResult result) => result.Status switch
    {
        WriteStatus.Applied or WriteStatus.NotFound => Attempt<WriteOutcome>.Answered(
            new WriteOutcome.Applied(id, result.Revision, result.DurableCopies, result.Operations)
            {
                Succeeded = result.Succeeded,
                Results = [.. result.Steps.Select(StoreItems.Of)],
            }),
        WriteStatus.OutOfRange => Attempt<WriteOutcome>.Answered(
            new WriteOutcome.PreconditionFailed(id, failedGuard: null) { Reason = ErrorCode.OutOfRange, FailedStep = result.FailedStep }),
        WriteStatus.NotANumber when result.FailedStep is { } step => Refused<WriteOutcome>(
            ErrorCode.NotANumber, $"The record that step {step} increments is not a whole number without spaces or a line end. Nothing was changed."),
        WriteStatus.DuplicateValue or WriteStatus.InvalidDocument => Attempt<WriteOutcome>.Refused(
            new(result.Status == WriteStatus.DuplicateValue ? ErrorCode.DuplicateValue : ErrorCode.InvalidDocument, IndexRefusal.Describe(result))
            {
                Refusal = result.Refusal,
            }),
        WriteStatus.PreconditionFailed =>
            Attempt<WriteOutcome>.Answered(new WriteOutcome.PreconditionFailed(id, result.FailedGuard ?? (guardCount == 1 ? 0 : null))),
        _ => OfFailedWrite<WriteOutcome>(result.Status, result.RetryAfter),
    };

    public static Attempt<PrefixDeletionResult> OfDeletion(PrefixDeletionResult result) =>
        result.Status is WriteStatus.Applied or WriteStatus.PreconditionFailed
            ? Attempt<PrefixDeletionResult>.Answered(result)
            : OfFailedWrite<PrefixDeletionResult>(result.Status, result.RetryAfter);

    public static Attempt<T> OfTransient<T>(StoreException error) =>
        error.Code == ErrorCode.OutcomeUnknown ? Attempt<T>.Lost(Blame.Undecided, error) : Attempt<T>.NotServed(Blame.Undecided, error);

    /// <summary>Classifies a status that does not map to a write outcome.</summary>
    public static Attempt<T> OfFailedWrite<T>(WriteStatus status, TimeSpan? retryAfter) => status switch
    {
        WriteStatus.RangeTooLarge => Refused<T>(ErrorCode.RangeTooLarge, "A range that is compared, counted or read is too large. Nothing was changed."),
        WriteStatus.NotANumber => Refused<T>(ErrorCode.NotANumber, "The record to increment does not contain a number. Nothing was changed."),
        WriteStatus.LockLost => Refused<T>(ErrorCode.LockLost, "The lock that protects the write is lost. Nothing was changed."),
        WriteStatus.LockHeld => Refused<T>(ErrorCode.LockHeld, "Another caller holds the lock."),
        WriteStatus.LeaseEnded => Refused<T>(ErrorCode.LeaseEnded, "The lease of the record has ended. Nothing was changed."),
        WriteStatus.LeaseLimit => Refused<T>(ErrorCode.LeaseLimit, "The lease has too many records, or the store has too many leases. Nothing was changed."),
        WriteStatus.QuotaExceeded => Refused<T>(ErrorCode.QuotaExceeded, "The keyspace has reached its quota of bytes. Delete records or raise the quota."),
        WriteStatus.KeyspaceDeleting => Refused<T>(ErrorCode.KeyspaceDeleting, "A keyspace of the transaction is being deleted. Nothing was changed."),
        WriteStatus.RequestExpired or WriteStatus.NeverApplied => Refused<T>(ErrorCode.RequestExpired, "The request id has expired. Use a new id."),
        WriteStatus.IdempotencyMismatch => Refused<T>(ErrorCode.IdempotencyMismatch, "The request id was already used for a different request."),
        WriteStatus.NotUpgraded => Refused<T>(ErrorCode.NotUpgraded, "This request needs a newer feature level. Upgrade all datacenters and finalize."),
        WriteStatus.DiskFull => NotServed<T>(ErrorCode.DiskFull, "The store is out of disk space. Nothing was changed.", retryAfter),
        WriteStatus.MemoryFull => NotServed<T>(ErrorCode.MemoryFull, "The store is out of memory for records. Nothing was changed.", retryAfter),
        WriteStatus.Throttled or WriteStatus.NotLeader or WriteStatus.Unavailable => NotServed<T>(status == WriteStatus.Throttled, retryAfter),
        _ => Lost<T>(ErrorCode.OutcomeUnknown, "The request may or may not have taken effect."),
    };

    public static StoreException RefusalOf<T>(RouterAnswer<T> answer)
        where T : class => new(answer.Refusal ?? ErrorCode.BadRequest, answer.Detail ?? "The store refused the request without a reason.");

    /// <summary>Returns the reason why a result is "unavailable"; null if the router gave none.</summary>
    public static StoreException? TransientErrorOf<T>(RouterAnswer<T> answer)
        where T : class => answer.TransientError is { } code ? new StoreException(code, answer.Detail ?? Unavailable, isTransient: true) : null;

    public static StoreException NoTokenInTime(TimeoutException cause) =>
        new(ErrorCode.Unauthenticated, "The token provider did not return a token in time.", isTransient: true, cause);

    public static Attempt<T> NotServed<T>(bool isThrottled, TimeSpan? retryAfter) =>
        isThrottled ? NotServed<T>(ErrorCode.Throttled, Throttled, retryAfter) : NotServed<T>(ErrorCode.Unavailable, Unavailable, retryAfter);

    public static Attempt<T> Lost<T>(ErrorCode code, string message, Exception? cause = null) =>
        Attempt<T>.Lost(Blame.Undecided, new StoreException(code, message, isTransient: true, cause));

    private static Attempt<T> NotServed<T>(ErrorCode code, string message, TimeSpan? retryAfter) =>
        Attempt<T>.NotServed(Blame.Undecided, new StoreException(code, message, isTransient: true), retryAfter ?? TimeSpan.Zero);

    private static Attempt<T> Refused<T>(ErrorCode code, string message) => Attempt<T>.Refused(new StoreException(code, message));
}
