namespace OrleansStore.Client.Retries;

/// <summary>Issues the ids of writes. Safe for concurrent use.</summary>
/// <remarks>
/// <para>An id is normally a sequence number in a session (Raft thesis, section 6.3). Each write acknowledges the earlier results, so that the bucket keeps
/// only the unacknowledged ones. A session is used only for minutes, because buckets register only recent sessions. A new one is created when the window is
/// full or a write ends with an unknown outcome.</para>
/// <para>The creation of sessions is rate-limited, because buckets keep each one for a while. At that limit, or if the store refuses sessions because the local
/// clock is wrong, each write gets a random idempotency key. Buckets keep a limited number of such keys, for minutes.</para>
/// </remarks>
internal sealed class WriteTickets(RetryLoop retries)
{
    // The number of unacknowledged writes that buckets allow per session (BucketLimits).
    private const int Window = 1024;
    private const int MaxSessions = 16;
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(4);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DistrustTime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly long _started = retries.Time.GetTimestamp();

    // Invariant: at most MaxSessions, oldest first. Tickets hold on to sessions that were dropped from here.
    private readonly List<WriteSession> _sessions = [];

    // The time up to which the rate limit for new sessions is used up, and the time until which sessions are not used at all.
    private TimeSpan _allowanceUsedUntil;
    private TimeSpan _distrustedUntil;

    private TimeSpan Now => retries.Time.GetElapsedTime(_started);

    /// <summary>Runs a write with an id, and again with another id if the store refuses the session.</summary>
    /// <param name="key">The caller's idempotency key; null to issue an id.</param>
    /// <param name="timeout">The timeout of the whole write; null for the client's default.</param>
    /// <param name="commit">Runs the write with an id and a timeout. It is called again only if no attempt of the first run was accepted.</param>
    /// <param name="transaction">The transaction whose key a failed outcome names; null for other writes.</param>
    public ValueTask<WriteOutcome> CommitAsync(
        string? key, TimeSpan? timeout, Func<WriteTicket, TimeSpan, ValueTask<WriteOutcome>> commit, Transaction? transaction = null) =>
        RunAsync(key, timeout, commit, transaction, static (outcome, steps) => outcome.WithKeyOf(steps).ThrowIfOverflowed(steps));

    /// <summary>Runs a write that has an answer of its own in the same way.</summary>
    public ValueTask<T> RunAsync<T>(Func<WriteTicket, TimeSpan, ValueTask<T>> commit) =>
        RunAsync(key: null, timeout: null, commit, transaction: null, static (answer, _) => answer);

    private async ValueTask<T> RunAsync<T>(
        string? key, TimeSpan? timeout, Func<WriteTicket, TimeSpan, ValueTask<T>> commit, Transaction? transaction, Func<T, Transaction, T> describe)
    {
        GeneratedKey.ThrowIfTooOld(key, retries.Time);
        var (started, limit) = (Now, timeout ?? retries.Options.Timeout);
        for (var (ticket, left) = (key is null ? Take() : new WriteTicket(RequestId.ForKey(key)), limit); ; ticket = TakeKey())
        {
            var isUnknown = false;
            try
            {
                var outcome = await commit(ticket, left).ConfigureAwait(false);
                return transaction is null ? outcome : describe(outcome, transaction);
            }
            catch (OutcomeUnknownException unknown)
            {
                isUnknown = true;
                throw transaction is null ? unknown : unknown.WithKeyOf(transaction);
            }
            catch (StoreException e) when (e.Code == ErrorCode.RequestExpired && ticket.IsOfSession && Now - started < limit)
            {
                // No attempt was accepted: the bucket considers the session too old or from the future, so the local clock differs from the store's.
                left = limit - (Now - started);
            }
            finally
            {
                ticket.End(isUnknown);
            }
        }
    }

    private WriteTicket Take()
    {
        lock (_lock)
        {
            var now = Now;
            _sessions.RemoveAll(session => now - session.Created >= Lifetime || session.HasUnknown);
            var session = now < _distrustedUntil ? null : _sessions.Find(each => each.Window.HasRoom) ?? TryCreate(now);
            return session is null ? new WriteTicket(MakeKey()) : new WriteTicket(this, session, session.Window.Take());
        }
    }

    /// <summary>Returns a random key for a write whose session was refused, and suspends the use of sessions for a while.</summary>
    private WriteTicket TakeKey()
    {
        lock (_lock)
        {
            _sessions.Clear();
            _distrustedUntil = Now + DistrustTime;
            return new WriteTicket(MakeKey());
        }
    }

    internal ulong AnsweredUpTo(WriteSession session)
    {
        lock (_lock)
        {
            return session.Window.AnsweredUpTo;
        }
    }

    internal void End(WriteSession session, ulong sequence, bool isUnknown)
    {
        lock (_lock)
        {
            if (isUnknown)
            {
                session.HasUnknown = true;
            }
            else
            {
                // This includes cancelled writes: the caller never received the id, so it cannot query the outcome. An attempt in flight is either applied or
                // refused.
                session.Window.Answer(sequence);
            }
        }
    }

    private WriteSession? TryCreate(TimeSpan now)
    {
        // A token bucket of size MaxSessions that refills by one per interval.
        var from = _allowanceUsedUntil > now ? _allowanceUsedUntil : now;
        var wall = new WallTime(retries.Time.GetUtcNow().ToUnixTimeMilliseconds());
        if (from - now > Interval * (MaxSessions - 1) || wall <= WallTime.Zero || wall > WallTime.Max)
        {
            return null;
        }

        _allowanceUsedUntil = from + Interval;
        if (_sessions.Count == MaxSessions)
        {
            _sessions.RemoveAt(0);
        }

        var session = new WriteSession(SessionId.Create(wall, (ushort)retries.Random.NextUInt64(), retries.Random.NextUInt64()), now, Window);
        _sessions.Add(session);
        return session;
    }

    private RequestId MakeKey() => RequestId.ForKey(retries.CreateKey());
}
