using OrleansStore.Client.Http.Identity;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>A write whose attempts all carry the same request id.</summary>
internal sealed class CommitCall(IStoreRouter router, Transaction transaction, WriteTicket ticket) : GrainCall<WriteResult, WriteOutcome>
{
    protected override ValueTask<RouterAnswer<WriteResult>> SendAsync(TimeSpan timeout) => router.WriteAsync(transaction, ticket.Identity, timeout);

    // A delete of a missing record is not a failure. The outcome of each operation reports it.
    protected override Judgement<WriteOutcome> Judge(WriteResult answer, RouterAnswer<WriteResult> whole) => answer.Status switch
    {
        WriteStatus.Applied or WriteStatus.NotFound =>
            Judgement<WriteOutcome>.Decided(new WriteOutcome.Applied(ticket.Id, answer.Revision, answer.DurableCopies, answer.Operations)
            {
                Succeeded = answer.Succeeded,
                Results = [.. answer.Steps.Select(StoreItems.Of)],
            }),
        WriteStatus.OutOfRange =>
            Judgement<WriteOutcome>.Decided(new WriteOutcome.PreconditionFailed(ticket.Id, failedGuard: null) { Reason = ErrorCode.OutOfRange }),
        WriteStatus.PreconditionFailed =>
            Judgement<WriteOutcome>.Decided(new WriteOutcome.PreconditionFailed(ticket.Id, answer.FailedGuard ?? (transaction.Guards.Length == 1 ? 0 : null))),
        _ => JudgeFailure<WriteOutcome>(answer.Status, answer.RetryAfter),
    };

    protected override WriteOutcome GiveUp(bool mayBeUnderWay, StoreException fault) => ticket.GiveUp(mayBeUnderWay, fault);

    /// <summary>Classifies a status that does not map to a write outcome.</summary>
    internal static Judgement<TResult> JudgeFailure<TResult>(WriteStatus status, TimeSpan? retryAfter) => status switch
    {
        WriteStatus.RangeTooLarge =>
            Judgement<TResult>.Refused(ErrorCode.RangeTooLarge, "A range that is compared or counted has too many records; nothing was proposed."),
        WriteStatus.NotANumber => Judgement<TResult>.Refused(ErrorCode.NotANumber, "An increment found a record that holds no number; nothing changed."),
        WriteStatus.LockLost => Judgement<TResult>.Refused(ErrorCode.LockLost, "The lock that protects the write is lost; nothing changed."),
        WriteStatus.LockHeld => Judgement<TResult>.Refused(ErrorCode.LockHeld, "Others hold the lock."),
        WriteStatus.LeaseEnded => Judgement<TResult>.Refused(ErrorCode.LeaseEnded, "The lease that a record is to belong to has ended; nothing changed."),
        WriteStatus.LeaseLimit =>
            Judgement<TResult>.Refused(ErrorCode.LeaseLimit, "The lease has as many records, or the store as many leases, as it can; nothing changed."),
        WriteStatus.QuotaExceeded => Judgement<TResult>.Refused(ErrorCode.QuotaExceeded, "The keyspace has used up its quota of bytes; nothing was proposed."),
        WriteStatus.KeyspaceDeleting =>
            Judgement<TResult>.Refused(ErrorCode.KeyspaceDeleting, "A keyspace of the transaction is being deleted; nothing changed."),
        WriteStatus.RequestExpired or WriteStatus.NeverApplied => Judgement<TResult>.Refused(ErrorCode.RequestExpired, "The request id can no longer be used."),
        WriteStatus.IdempotencyMismatch => Judgement<TResult>.Refused(ErrorCode.IdempotencyMismatch, "The request id was used for another request."),
        WriteStatus.Throttled =>
            Judgement<TResult>.NotServed(ErrorCode.Throttled, "A bound was reached, or a transaction keeps a key locked; nothing was proposed.", retryAfter),
        WriteStatus.DiskFull => Judgement<TResult>.NotServed(ErrorCode.DiskFull, "The disk reserve is used up; nothing was proposed.", retryAfter),
        WriteStatus.MemoryFull => Judgement<TResult>.NotServed(ErrorCode.MemoryFull, "The memory for records is used up; nothing was proposed.", retryAfter),
        WriteStatus.NotUpgraded =>
            Judgement<TResult>.Refused(ErrorCode.NotUpgraded, "Not all datacenters know this kind of request yet; nothing was proposed."),
        WriteStatus.NotLeader or WriteStatus.Unavailable =>
            Judgement<TResult>.NotServed(ErrorCode.Unavailable, "The store cannot take this now; nothing was proposed.", retryAfter),
        _ => Judgement<TResult>.Lost(ErrorCode.OutcomeUnknown, "The request may or may not have taken effect."),
    };
}
