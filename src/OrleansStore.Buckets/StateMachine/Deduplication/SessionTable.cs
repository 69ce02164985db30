using System.Buffers.Binary;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Map;
using OrleansStore.Diagnostics;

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
/// </remarks>
internal sealed class SessionTable(BucketLimits limits)
{
    private ByteTree<SessionById> _byId = new();

    // Invariant: the same items as in _byId.
    private ByteTree<SessionByLastUse> _byLastUse = new();

    // Invariant: every result belongs to a session in _byId, and its sequence number is in (AnsweredUpTo, AnsweredUpTo + MaxUnansweredPerSession].
    private ByteTree<SessionResultBySequence> _results = new();

    public int Count => _byId.Count;

    public int ResultCount => _results.Count;

    /// <summary>Slots reserved for pending results.</summary>
    public int Reserved { get; set; }

    public TreeView<SessionById> View() => _byId.View();

    public TreeView<SessionResultBySequence> ViewResults() => _results.View();

    /// <inheritdoc cref="ByteTree{TKey}.Fork"/>
    public SessionTable Fork() => new(limits) { _byId = _byId.Fork(), _byLastUse = _byLastUse.Fork(), _results = _results.Fork(), Reserved = Reserved };

    /// <summary>Looks up a request without changing the table.</summary>
    /// <param name="identity">The identity of a request that belongs to a session.</param>
    /// <param name="content">The fingerprint of the request; null for an outcome query.</param>
    /// <param name="now">The applied time at which it would be decided.</param>
    /// <param name="restored">The time of the latest restore. An unknown session that is older may have been used in the store that was backed up.</param>
    public DeduplicationLookup Recall(RequestIdentity identity, Fingerprint? content, WallTime now, WallTime restored)
    {
        var id = identity.Id;
        var answeredUpTo = identity.AnsweredUpTo;
        if (Find(id.Session) is { } session)
        {
            if (id.Sequence <= session.AnsweredUpTo)
            {
                return new DeduplicationLookup(Admission.Expired);
            }

            if (FindResult(id.Session, id.Sequence) is { } result)
            {
                return DeduplicationLookup.Of(result.Memory, content);
            }

            answeredUpTo = Math.Max(answeredUpTo, session.AnsweredUpTo);
        }
        else if (!MayOpen(id.Session, now) || id.Session.Created < restored)
        {
            return new DeduplicationLookup(Admission.Expired);
        }
        else if (_byId.Count >= limits.MaxSessions)
        {
            return new DeduplicationLookup(Admission.Throttled);
        }

        var fits = id.Sequence - answeredUpTo <= (ulong)limits.MaxUnansweredPerSession && _results.Count + Reserved < limits.MaxSessionResults;
        return new DeduplicationLookup(fits ? Admission.New : Admission.Throttled);
    }

    /// <summary>Records a use of a session, and discards the results that its client has acknowledged. Does nothing for an unknown session.</summary>
    public void Touch(RequestIdentity identity, WallTime now)
    {
        if (Find(identity.Id.Session) is not { } session)
        {
            return;
        }

        var answeredUpTo = Math.Max(session.AnsweredUpTo, identity.AnsweredUpTo);
        if (session.LastUse == now && session.AnsweredUpTo == answeredUpTo)
        {
            return;
        }

        ForgetAnswers(session.Id, answeredUpTo);
        _byLastUse.Remove(SessionByLastUse.Of(session.Bytes));
        AddSession(SessionItem.Create(session.Id, now, answeredUpTo));
    }

    /// <summary>Stores the result of a request that <see cref="Recall"/> reported as new, and opens its session if it is unknown.</summary>
    public void Remember(RequestIdentity identity, Fingerprint content, WriteResult answer, WallTime now)
    {
        Open(identity, now);
        var replaced = _results.Put(SessionResultItem.Create(identity.Id.Session, identity.Id.Sequence, content, answer));
        Invariant.Check(replaced is null, "a request is decided once");
    }

    /// <summary>
    /// Opens the session of a request that <see cref="Recall"/> reported as new, if the session is unknown. A later command that decides the request can then
    /// detect whether the session has ended.
    /// </summary>
    public void Open(RequestIdentity identity, WallTime now)
    {
        if (Find(identity.Id.Session) is null)
        {
            AddSession(SessionItem.Create(identity.Id.Session, now, identity.AnsweredUpTo));
        }
    }

    /// <summary>Whether the client may still ask for the result of a request.</summary>
    public bool Awaits(RequestId id) => Find(id.Session) is { } session && id.Sequence > session.AnsweredUpTo;

    /// <summary>Ends sessions that have exceeded the idle timeout, longest idle first, up to the limit for one command.</summary>
    public void EndIdle(WallTime now)
    {
        for (var i = 0; i < limits.MaxSessionEndsPerCommand; i++)
        {
            if (_byLastUse.Current.First() is not { } item || now - new SessionItem(item).LastUse < limits.SessionIdleTimeout)
            {
                return;
            }

            _byLastUse.Remove(SessionByLastUse.Of(item));
            _byId.Remove(SessionById.Of(item));
            ForgetAnswers(new SessionItem(item).Id, ulong.MaxValue);
        }
    }

    /// <summary>Adds a session from a snapshot.</summary>
    public void Restore(SessionItem session) => AddSession(session);

    /// <summary>Adds a result from a snapshot. Its session must have been added first.</summary>
    /// <returns>False if the session is unknown or the sequence number is outside its window.</returns>
    public bool TryRestore(SessionResultItem result)
    {
        if (Find(result.Session) is not { } session ||
            result.Sequence <= session.AnsweredUpTo ||
            result.Sequence - session.AnsweredUpTo > (ulong)limits.MaxUnansweredPerSession)
        {
            return false;
        }

        _results.Put(result.Bytes);
        return true;
    }

    private bool MayOpen(SessionId session, WallTime now)
    {
        var age = now - session.Created;
        return age >= -limits.AllowedClockLead && age < limits.SessionIdleTimeout - limits.AllowedClockLead;
    }

    private SessionItem? Find(SessionId session)
    {
        Span<byte> key = stackalloc byte[SessionItem.IdBytes];
        BinaryPrimitives.WriteUInt128BigEndian(key, session.Value);
        return _byId.Find(key) is { } item ? new SessionItem(item) : null;
    }

    private SessionResultItem? FindResult(SessionId session, ulong sequence)
    {
        Span<byte> key = stackalloc byte[SessionResultItem.KeyBytes];
        SessionResultItem.WriteKey(key, session, sequence);
        return _results.Find(key) is { } item ? new SessionResultItem(item) : null;
    }

    private void AddSession(SessionItem session)
    {
        _byId.Put(session.Bytes);
        _byLastUse.Put(session.Bytes);
    }

    private void ForgetAnswers(SessionId session, ulong answeredUpTo)
    {
        Span<byte> first = stackalloc byte[SessionResultItem.KeyBytes];
        SessionResultItem.WriteKey(first, session, 0);
        while (true)
        {
            // A removal invalidates the cursor, so each iteration seeks again.
            var cursor = _results.Current.Seek(first);
            if (!cursor.MoveNext())
            {
                return;
            }

            var result = new SessionResultItem(cursor.Current);
            if (result.Session != session || result.Sequence > answeredUpTo)
            {
                return;
            }

            _results.Remove(SessionResultBySequence.Of(result.Bytes));
        }
    }
}
