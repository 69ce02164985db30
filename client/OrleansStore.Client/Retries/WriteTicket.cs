namespace OrleansStore.Client.Retries;

/// <summary>The id of one write, which all its attempts carry. Release it exactly once, with <see cref="End"/>.</summary>
internal sealed class WriteTicket
{
    private readonly WriteTickets? _tickets;
    private readonly WriteSession? _session;

    /// <param name="id">An idempotency key.</param>
    public WriteTicket(RequestId id) => Id = id;

    public WriteTicket(WriteTickets tickets, WriteSession session, ulong sequence)
    {
        (_tickets, _session) = (tickets, session);
        Id = RequestId.ForSession(session.Id, sequence);
    }

    public RequestId Id { get; }

    /// <summary>
    /// Whether the id is a session sequence number, which buckets discard once it is acknowledged. Otherwise it is a key, which they keep for a fixed time.
    /// </summary>
    public bool IsOfSession => _session is not null;

    /// <summary>The identity for the next attempt, with the session's current acknowledged number.</summary>
    public RequestIdentity Identity => new(Id, _session is null ? 0 : _tickets!.AnsweredUpTo(_session));

    /// <summary>Returns the exception of the write after the last attempt.</summary>
    /// <remarks>
    /// A refusal applies only to the attempt that received it. An earlier attempt without a response may still have been accepted, for example by a datacenter
    /// with other settings, so the outcome is unknown. There are two exceptions. An id that belongs to another request did so before any attempt of this one
    /// could be accepted. A refusal that is decided in the bucket's log applies to all attempts.
    /// </remarks>
    /// <param name="mayBeUnderWay">Whether an attempt has an unknown outcome.</param>
    /// <param name="fault">The failure of the last attempt.</param>
    public StoreException GiveUp(bool mayBeUnderWay, StoreException fault) =>
        IsUnknown(mayBeUnderWay, fault) ? new OutcomeUnknownException(Id, innerException: fault) : fault;

    /// <summary>Whether <see cref="GiveUp"/> reports an unknown outcome.</summary>
    public static bool IsUnknown(bool mayBeUnderWay, StoreException fault)
    {
        var isForAll = fault.Code is ErrorCode.IdempotencyMismatch or ErrorCode.LockLost or ErrorCode.LockHeld or ErrorCode.NotANumber
            or ErrorCode.LeaseEnded or ErrorCode.LeaseLimit or ErrorCode.DuplicateValue or ErrorCode.InvalidDocument;
        return (mayBeUnderWay && !isForAll) || fault.Code == ErrorCode.OutcomeUnknown;
    }

    /// <summary>Releases the id. No further attempt is sent.</summary>
    /// <param name="isUnknown">Whether the caller received an unknown outcome, and may therefore query it.</param>
    public void End(bool isUnknown)
    {
        if (_session is not null)
        {
            _tickets!.End(_session, Id.Sequence, isUnknown);
        }
    }
}
