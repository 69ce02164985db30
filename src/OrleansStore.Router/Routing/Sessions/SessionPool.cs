using OrleansStore.Service.Work;

namespace OrleansStore.Service.Routing.Sessions;

/// <summary>The sessions of this router with one bucket, for one user. Safe for concurrent use.</summary>
/// <remarks>
/// <para>Normally there is one session. Another is created when its window is full, when one of its writes has an unknown outcome, or when it has been idle so
/// long that the bucket may soon expire it. A retired session is left to expire, so that the bucket can still report its outcomes.</para>
/// <para>New sessions are rate-limited, because the bucket remembers each until its idle timeout. If none may be created, a session with an unknown outcome
/// stays in use. Its answered numbers stop below that write, so no outcome is forgotten, but its window fills up.</para>
/// <para>A user that gets no session writes with a random idempotency key.</para>
/// </remarks>
internal sealed class SessionPool(RequestScope scope, RateLimiter allowance, RouterOptions options, IRandomSource random, RouterMetrics metrics)
{
    // How long sessions are not used after the bucket has refused several new ones.
    private static readonly TimeSpan RefusalTime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();

    // Invariant: at most MaxSessionsPerBucket, oldest first. Tickets hold on to sessions that were dropped from here.
    private readonly List<RouterSession> _sessions = [];

    // Until when no session is tried, in ticks of the monotonic clock. Every write reads it, without the lock.
    private long _refusedUntil;

    /// <summary>Whether the bucket has just refused new sessions: their ids hold the time, and one of the two clocks is off.</summary>
    public bool AreRefused(MonotonicTime now) => now.Ticks < Volatile.Read(ref _refusedUntil);

    public void MarkRefused(MonotonicTime now) => Volatile.Write(ref _refusedUntil, (now + RefusalTime).Ticks);

    /// <summary>Takes a sequence number for one write.</summary>
    /// <param name="now">The engine's clock.</param>
    /// <param name="wall">The wall clock, which a new session's id holds.</param>
    /// <param name="limitsAge">Whether to retire old sessions even if they are in use, because an outcome query opens another one of the same age.</param>
    /// <returns>Null if all windows are full and no session may be created now.</returns>
    public WriteTicket? TryTake(MonotonicTime now, WallTime wall, bool limitsAge = false)
    {
        lock (_lock)
        {
            for (var i = _sessions.Count - 1; i >= 0; i--)
            {
                if (now - (limitsAge ? _sessions[i].Created : _sessions[i].LastUse) >= options.SessionRenewal)
                {
                    _sessions.RemoveAt(i);
                }
            }

            var session = _sessions.Find(static each => each.Window.HasRoom && !each.HasUnknown)
                ?? TryCreate(now, wall)
                ?? _sessions.Find(static each => each.Window.HasRoom);
            return session is null ? null : new WriteTicket(this, session, session.Window.Take(), now);
        }
    }

    /// <summary>Whether the next write would need a new session anyway.</summary>
    public bool IsIdle(MonotonicTime now)
    {
        lock (_lock)
        {
            return _sessions.TrueForAll(session => now - session.LastUse >= options.SessionRenewal);
        }
    }

    internal RequestIdentity IdentityOf(RouterSession session, RequestId id)
    {
        lock (_lock)
        {
            return new RequestIdentity(id, session.Window.AnsweredUpTo);
        }
    }

    internal void End(RouterSession session, ulong sequence, MonotonicTime taken, WriteResult? result, bool isSessionEnded)
    {
        lock (_lock)
        {
            if (result?.Status == WriteStatus.OutcomeUnknown)
            {
                session.MarkUnknown();
            }
            else
            {
                // A cancelled write counts as answered, because its caller never learned the id and cannot query the outcome. An attempt in flight may be
                // applied or refused, and both are valid for a cancelled write.
                session.Window.Answer(sequence);
            }

            // Rejections without the log, and refusals, do not reach the session.
            if (result is { Status: WriteStatus.Applied or WriteStatus.NotFound } or { DurableCopies: > 0 })
            {
                session.ConfirmUse(taken);
            }

            if (isSessionEnded)
            {
                _sessions.Remove(session);
            }
        }
    }

    private RouterSession? TryCreate(MonotonicTime now, WallTime wall)
    {
        if (!allowance.TryTake(now))
        {
            return null;
        }

        if (_sessions.Count == options.MaxSessionsPerBucket)
        {
            var spent = _sessions.FindIndex(each => each.HasUnknown);
            _sessions.RemoveAt(Math.Max(spent, 0));
        }

        // An unset clock can show a time that is invalid for a session id. The bucket refuses the substitute, and the write reports that.
        var created = wall > WallTime.Zero && wall <= WallTime.Max ? wall : new WallTime(1);
        var id = SessionId.Create(created, (ushort)random.NextUInt64(), random.NextUInt64());
        var session = new RouterSession(id, scope.Apply(id), now, options.SessionWindow);
        _sessions.Add(session);
        metrics.CountSession();
        return session;
    }
}
