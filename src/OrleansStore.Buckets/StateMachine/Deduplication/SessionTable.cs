using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Identity;

namespace OrleansStore.Buckets.StateMachine.Deduplication;

/// <summary>The client sessions of a bucket, and the results that their clients may still request again (Raft thesis, section 6.3).</summary>
/// <remarks>
/// <para>A session opens with the first command that refers to it. It ends when the idle timeout <em>I</em> has passed, in applied time, since its last use.
/// Deleting it is safe because of this rule: an unknown session with creation time C may open at applied time A only if <c>-F &lt;= A - C &lt; I - F</c>, where
/// F is the allowed clock lead.</para>
/// <para><strong>A session that has ended never opens again.</strong> (1) It opened at some time A1 with <c>A1 &gt;= C - F</c>. (2) Its last use L is not
/// before A1. (3) It ended at some time A2 with <c>A2 - L &gt;= I</c>, so <c>A2 &gt;= A1 + I &gt;= C - F + I</c>. (4) Applied time never decreases, so
/// <c>A - C &gt;= I - F</c> at every later time A, and the rule rejects the session. A delayed retry of one of its requests is therefore never treated as
/// new.</para>
/// <para>The rule has two costs. A client whose clock is more than F ahead of the leaders' clocks cannot open a session, and a session must first be used
/// within I - F of its creation.</para>
/// <para>A split gives a session only to the halves in whose slots it was used. The other half has decided none of its requests, so it may open the session
/// like any bucket that has never seen it.</para>
/// </remarks>
internal sealed class SessionTable(BucketLimits limits)
{
    /// <summary>Every bucket may keep a few sessions, whatever the other buckets of its keyspace hold.</summary>
    public const int FreeBytes = 8 * 1024;

    // The time of a sweep is stored whenever it changes, so it advances in steps.
    private const long SweepMilliseconds = 30_000;

    // Invariant: the sequence number of every result is in (AnsweredUpTo, AnsweredUpTo + MaxUnansweredPerSession].
    private readonly Dictionary<SessionId, Session> _sessions = [];

    // Invariant: holds each session once, under a time that is not after its last use. A use does not update the queue; EndIdle does.
    // The id breaks ties, so that sessions end in the same order on every replica, also after a snapshot.
    private readonly PriorityQueue<Session, (WallTime LastUse, SessionId Id)> _byLastUse = new();

    public int Count => _sessions.Count;

    public int ResultCount { get; private set; }

    /// <summary>An estimate of the memory of all sessions.</summary>
    public long Bytes { get; private set; }

    /// <summary>Places reserved for pending results.</summary>
    public int Reserved { get; set; }

    /// <summary>When the leader must end idle sessions if no caller writes; null if there are only a few. It can differ between replicas.</summary>
    public WallTime? SweepTime => Bytes > FreeBytes && _byLastUse.TryPeek(out _, out var oldest)
        ? new WallTime((((oldest.LastUse + limits.SessionIdleTimeout).UnixMilliseconds / SweepMilliseconds) + 1) * SweepMilliseconds)
        : null;

    /// <summary>Returns an immutable view. It copies a reference to each result, so its cost grows with the table.</summary>
    public SessionsView View()
    {
        var view = new SessionsView(new byte[Count][], new byte[ResultCount][]);
        var (sessions, results) = (0, 0);
        foreach (var session in _sessions.Values.OrderBy(static session => session.Id))
        {
            view.Sessions[sessions++] = SessionItem.Create(session.Id, session.LastUse, session.AnsweredUpTo, session.Slots).Bytes;
            foreach (var result in session.Results)
            {
                view.Results[results++] = result.Bytes;
            }
        }

        return view;
    }

    /// <summary>Returns an independent copy of the sessions and results that concern some slots. It shares the bytes of the results.</summary>
    public SessionTable Fork(SlotSet slots)
    {
        var fork = new SessionTable(limits) { Reserved = Reserved };
        foreach (var session in _sessions.Values.Where(session => session.Slots.Overlaps(slots)))
        {
            fork.ResultCount += fork.Add(session.CopyFor(slots)).Results.Length;
        }

        return fork;
    }

    /// <summary>Looks up a request without changing the table.</summary>
    /// <param name="identity">The identity of a request that belongs to a session.</param>
    /// <param name="content">The fingerprint of the request; null for an outcome query.</param>
    /// <param name="now">The applied time at which it would be decided.</param>
    /// <param name="restored">The time of the latest restore. An unknown session that is older may have been used in the store that was backed up.</param>
    /// <param name="factor">The factor of the limits on sessions and results.</param>
    public DeduplicationLookup Recall(RequestIdentity identity, Fingerprint? content, WallTime now, WallTime restored, long factor)
    {
        var id = identity.Id;
        var answeredUpTo = identity.AnsweredUpTo;
        if (_sessions.TryGetValue(id.Session, out var session))
        {
            if (id.Sequence <= session.AnsweredUpTo)
            {
                return new DeduplicationLookup(Admission.Expired);
            }

            if (session.FindResult(id.Sequence) is { } result)
            {
                return DeduplicationLookup.Of(result.Memory, content);
            }

            answeredUpTo = Math.Max(answeredUpTo, session.AnsweredUpTo);
        }
        else if (!MayOpen(id.Session, now) || id.Session.Created < restored)
        {
            return new DeduplicationLookup(Admission.Expired);
        }
        else if (Count >= factor * limits.MaxSessions)
        {
            return new DeduplicationLookup(Admission.Throttled);
        }

        var fits = id.Sequence - answeredUpTo <= (ulong)limits.MaxUnansweredPerSession && ResultCount + Reserved < factor * limits.MaxSessionResults;
        return new DeduplicationLookup(fits ? Admission.New : Admission.Throttled);
    }

    /// <summary>Records a use of a session, and discards the results that its client has acknowledged. Does nothing for an unknown session.</summary>
    public void Touch(RequestIdentity identity, WallTime now)
    {
        if (_sessions.TryGetValue(identity.Id.Session, out var session))
        {
            session.LastUse = now;
            Bytes -= session.Bytes;
            ResultCount -= session.Acknowledge(identity.AnsweredUpTo);
            Bytes += session.Bytes;
        }
    }

    /// <summary>Stores the result of a request that <see cref="Recall"/> reported as new, and opens its session if it is unknown.</summary>
    public void Remember(RequestIdentity identity, Fingerprint content, WriteResult answer, WallTime now, SlotSet slots)
    {
        var session = Open(identity, now, slots);
        AddResult(session, SessionResultItem.Create(session.Id, identity.Id.Sequence, content, answer, slots));
    }

    /// <summary>
    /// Opens the session of a request that <see cref="Recall"/> reported as new, if the session is unknown. A later command that decides the request can then
    /// detect whether the session has ended.
    /// </summary>
    public Session Open(RequestIdentity identity, WallTime now, SlotSet slots)
    {
        var session = _sessions.GetValueOrDefault(identity.Id.Session) ?? Add(new Session(identity.Id.Session, now, identity.AnsweredUpTo));
        session.Slots |= slots;
        return session;
    }

    /// <summary>Returns the refusal of a request for which the table or the memory of the silo has no room; null if it has.</summary>
    /// <remarks>
    /// The shortage can last for minutes. After <see cref="WriteStatus.RequestExpired"/>, the routers and clients of every release use idempotency keys,
    /// which move to disk. A request is admitted whenever its command would end an idle session.
    /// </remarks>
    /// <param name="identity">A request in a session.</param>
    /// <param name="now">The time that its command would have.</param>
    /// <param name="use">The used part of the keyspace's memory for sessions.</param>
    /// <param name="factor">The factor of the limit on sessions.</param>
    public WriteStatus? FindShortage(RequestIdentity identity, WallTime now, double use, long factor)
    {
        if ((use < 0.5 && Count < factor * limits.MaxSessions)
            || (_byLastUse.TryPeek(out _, out var oldest) && now - oldest.LastUse >= limits.SessionIdleTimeout))
        {
            return null;
        }

        // The oldest open request of a session is always admitted, so that its client can acknowledge the later ones.
        return !_sessions.ContainsKey(identity.Id.Session) ? WriteStatus.RequestExpired
            : use >= 1 && identity.Id.Sequence > identity.AnsweredUpTo + 1 ? WriteStatus.Throttled
            : null;
    }

    /// <summary>Whether the client may still ask for the result of a request.</summary>
    public bool Awaits(RequestId id) => _sessions.TryGetValue(id.Session, out var session) && id.Sequence > session.AnsweredUpTo;

    /// <summary>Counts the sessions that have exceeded the idle timeout, up to a limit.</summary>
    public int CountIdle(WallTime now, int limit) => _sessions.Values.Where(session => now - session.LastUse >= limits.SessionIdleTimeout).Take(limit).Count();

    /// <summary>Ends sessions that have exceeded the idle timeout, longest idle first, up to the limit for one command.</summary>
    public void EndIdle(WallTime now)
    {
        var ended = 0;
        while (ended < limits.MaxSessionEndsPerCommand && _byLastUse.TryPeek(out var session, out var queued)
            && now - queued.LastUse >= limits.SessionIdleTimeout)
        {
            if (session.LastUse > queued.LastUse)
            {
                _byLastUse.DequeueEnqueue(session, (session.LastUse, session.Id));
                continue;
            }

            _byLastUse.Dequeue();
            _sessions.Remove(session.Id);
            ResultCount -= session.Results.Length;
            Bytes -= session.Bytes;
            ended++;
        }
    }

    /// <summary>Adds a session from a snapshot.</summary>
    public void Restore(SessionItem session) => Add(new Session(session.Id, session.LastUse, session.AnsweredUpTo) { Slots = session.Slots });

    /// <summary>Adds a result from a snapshot. Its session must have been added first.</summary>
    /// <returns>False if the session is unknown or the sequence number is outside its window.</returns>
    public bool TryRestore(SessionResultItem result)
    {
        if (!_sessions.TryGetValue(result.Session, out var session) ||
            result.Sequence <= session.AnsweredUpTo ||
            result.Sequence - session.AnsweredUpTo > (ulong)limits.MaxUnansweredPerSession)
        {
            return false;
        }

        AddResult(session, result);
        return true;
    }

    private bool MayOpen(SessionId session, WallTime now)
    {
        var age = now - session.Created;
        return age >= -limits.AllowedClockLead && age < limits.SessionIdleTimeout - limits.AllowedClockLead;
    }

    private Session Add(Session session)
    {
        _sessions.Add(session.Id, session);
        _byLastUse.Enqueue(session, (session.LastUse, session.Id));
        Bytes += session.Bytes;
        return session;
    }

    private void AddResult(Session session, SessionResultItem result)
    {
        Bytes -= session.Bytes;
        session.AddResult(result);
        Bytes += session.Bytes;
        ResultCount++;
    }
}
