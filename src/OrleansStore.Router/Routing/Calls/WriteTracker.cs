using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Routing.Sessions;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>Tracks the attempts of a write under one request id.</summary>
internal sealed class WriteTracker : RequestTracker<WriteResult>
{
    // The time for a new snapshot to replace the log and free disk space.
    private static readonly TimeSpan FreeSpaceDelay = TimeSpan.FromMilliseconds(300);

    private Transaction _transaction;
    private readonly RequestIdentity _callers;
    private readonly WriteTicket? _ticket;

    /// <summary>Tracks a write with a caller-supplied id. The caller may also send attempts through other datacenters.</summary>
    public WriteTracker(Transaction transaction, RequestIdentity callers, RouterOptions options)
        : base(options) => (_transaction, _callers) = (transaction, callers);

    /// <summary>A write under an id that this router has chosen.</summary>
    public WriteTracker(Transaction transaction, WriteTicket ticket, RouterOptions options)
        : base(options) => (_transaction, _ticket) = (transaction, ticket);

    /// <summary>Whether the result applies only to the last attempt, while an earlier one may still take effect.</summary>
    /// <remarks>
    /// A leader may reject a false guard without writing to the log, and the rejection is then not remembered:
    /// 1. An attempt is delayed on its way to a replica.
    /// 2. The leader rejects the next attempt.
    /// 3. The delayed attempt arrives and finds the guard true.
    /// Only a result with durable copies is known to come from the log. Requests with a caller-supplied id are never rejected without the log.
    /// </remarks>
    public bool IsAnswerUncertain => Answer?.Status switch
    {
        // This refusal is never remembered, and a caller that chose the id may send attempts through other datacenters.
        WriteStatus.LeaseEnded => MayBeInFlight || _ticket is null,
        WriteStatus.PreconditionFailed or WriteStatus.LockLost or WriteStatus.LockHeld => MayBeInFlight && _ticket is not null && Answer.DurableCopies == 0,
        _ => false,
    };

    /// <summary>Whether no attempt with this id has taken or can take effect, although the write was not evaluated. It may be retried with a new id.</summary>
    /// <remarks>Applies only to ids that the router chose. The caller decides how to handle its own ids.</remarks>
    public bool IsIdSpent =>

        // Either an outcome query has ruled out all attempts with this id, or the session has expired. An expired session says nothing about earlier attempts,
        // so JudgeReply does not return that status if one may be in flight.
        _ticket is not null && Answer is { Status: WriteStatus.NeverApplied or WriteStatus.RequestExpired };

    // A silo throttles writes until a flush has ended, which can take seconds. A vote does not wait, because its transaction holds locks in other buckets.
    public override bool WaitsForCapacity => true;

    /// <summary>Gives the later attempts tickets for unique values. The id and the fingerprint stay the same.</summary>
    public void UseTickets(byte[]? tickets) => _transaction = _transaction.WithTickets(tickets);

    public override BucketRequest CreateAttempt(MonotonicTime deadline) =>
        new WriteRequest(_ticket?.Identity ?? _callers, _transaction, deadline, RemembersRejection: _ticket is null);

    protected override AttemptVerdict JudgeReply(in BucketReply reply) => reply.Write is not { } write ? AttemptVerdict.Lost : write.Status switch
    {
        WriteStatus.Applied or WriteStatus.NotFound or WriteStatus.PreconditionFailed => Settle(write),
        WriteStatus.IdempotencyMismatch or WriteStatus.NeverApplied or WriteStatus.LockLost or WriteStatus.LockHeld => Settle(write),
        WriteStatus.OutOfRange or WriteStatus.NotANumber or WriteStatus.LeaseEnded or WriteStatus.LeaseLimit => Settle(write),
        WriteStatus.DuplicateValue or WriteStatus.InvalidDocument or WriteStatus.ClaimsNeeded => Settle(write),

        // A range that failed in the log is remembered, unlike one that the leader refused beforehand.
        WriteStatus.RangeTooLarge when write.DurableCopies > 0 => Settle(write),

        // This attempt came too late, and the outcome of an earlier one can no longer be determined.
        WriteStatus.RequestExpired => Settle(MayBeInFlight ? Unknown : write),
        WriteStatus.NotLeader => AttemptVerdict.NotLeader,
        WriteStatus.Unavailable => AttemptVerdict.NotServed,
        WriteStatus.Throttled => Throttle(write.RetryAfter),

        // Deletes may use a part of the disk reserve. If that is used up, retry: the next snapshots free the space of earlier deletes.
        WriteStatus.DiskFull when ThrottledCount < Options.MaxThrottledRetries && OnlyDeletes => Throttle(FreeSpaceDelay),

        // The refusal applies only to this attempt. If an earlier one was proposed, a retry finds its result even while the disk is full.
        WriteStatus.DiskFull or WriteStatus.MemoryFull or WriteStatus.NotUpgraded or WriteStatus.RangeTooLarge or WriteStatus.QuotaExceeded =>
            MayBeInFlight ? Throttle(write.RetryAfter) : Settle(write),
        _ => AttemptVerdict.Lost,
    };

    protected override WriteResult GiveUp(bool wasThrottled, TimeSpan retryAfter) => MayBeInFlight
        ? Unknown
        : new WriteResult(wasThrottled ? WriteStatus.Throttled : WriteStatus.Unavailable, Revision.None) { RetryAfter = retryAfter };

    // A deletion that always adds a marker is refused like a put if there is no file, and waiting would not help.
    private bool OnlyDeletes =>
        _transaction.Drains || _transaction.AllOperations.All(static step => step is { Kind: OperationKind.Delete, AlwaysMarks: false } or { IsRead: true });

    private static WriteResult Unknown => new(WriteStatus.OutcomeUnknown, Revision.None);
}
