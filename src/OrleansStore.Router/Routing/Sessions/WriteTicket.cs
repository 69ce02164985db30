namespace OrleansStore.Service.Routing.Sessions;

/// <summary>One sequence number of a session, for one write. Given back exactly once, by <see cref="End"/>.</summary>
internal sealed class WriteTicket(SessionPool pool, RouterSession session, ulong sequence, MonotonicTime taken)
{
    /// <summary>The request id of all attempts of the write.</summary>
    public RequestId Id => RequestId.ForSession(session.ScopedId, sequence);

    /// <summary>The id for the caller. Its <see cref="RequestScope"/> turns it into <see cref="Id"/>.</summary>
    public RequestId CallersId => RequestId.ForSession(session.Id, sequence);

    /// <summary>The identity for the next attempt, with the session's current answered sequence number.</summary>
    public RequestIdentity Identity => pool.IdentityOf(session, Id);

    /// <summary>Gives the number back.</summary>
    /// <param name="result">The result of the write; null if the caller cancelled.</param>
    /// <param name="isSessionEnded">Whether the bucket no longer accepts the session.</param>
    public void End(WriteResult? result, bool isSessionEnded) => pool.End(session, sequence, taken, result, isSessionEnded);
}
