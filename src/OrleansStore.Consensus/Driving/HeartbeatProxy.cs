using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;

namespace OrleansStore.Consensus.Driving;

/// <summary>Sends and answers the heartbeats of a core that has nothing else to do, at a fraction of the cost of a step and a <see cref="Ready"/>.</summary>
/// <remarks>
/// <para>The proxy is active from <see cref="RaftCore.TryPark"/> to <see cref="RaftCore.Unpark"/>, and the core gets no input in between. Its term, its role
/// and its log therefore cannot change. The proxy accepts only the messages whose whole effect on the core would be to advance a time, and keeps the latest
/// such time. <see cref="RaftCore.Unpark"/> hands these times to the core before it can vote or serve a read (invariant "lease safety").</para>
/// <para>Other replicas receive the same messages as from the core, so they need not know of the proxy. Calls must be serialized with those of the core.</para>
/// </remarks>
internal sealed class HeartbeatProxy
{
    private ReplicaId _id;
    private Term _term;
    private ReplicaId _leader;
    private LogIndex _commit;
    private TimeSpan _maxSilence;
    private MonotonicTime _lastRoundAt;
    private Peer[] _followers = [];

    /// <summary>Whether the proxy acts for a core now.</summary>
    public bool IsActive { get; private set; }

    /// <summary>The ticks from <see cref="RaftCore.TryPark"/> until a leader's next heartbeat, or until a follower's core needs a tick.</summary>
    public int TicksUntilDue { get; private set; }

    /// <summary>The number of heartbeats in a round; see <see cref="HeartbeatAt"/>.</summary>
    public int FollowerCount => _followers.Length;

    /// <summary>The latest arrival time and the latest send time of the heartbeats that the proxy has answered; null if there was none.</summary>
    internal (MonotonicTime ReceivedAt, MonotonicTime SentAt)? Answered { get; private set; }

    /// <summary>The ticks up to the last round of heartbeats; 0 if the proxy has sent none.</summary>
    internal int TicksUntilLastRound { get; private set; }

    /// <summary>Answers a heartbeat for a follower, if it comes from the known leader in the current term and commits nothing new.</summary>
    /// <param name="now">The current time; read after the message arrived.</param>
    /// <param name="heartbeat">A message for this replica.</param>
    /// <param name="response">The response to send, if the result is true.</param>
    /// <returns>False, with no effect, if the core must process the message.</returns>
    public bool TryAnswer(MonotonicTime now, in RaftMessage heartbeat, out RaftMessage response)
    {
        if (!IsActive || _leader == _id || heartbeat.Type != RaftMessageType.Heartbeat || heartbeat.Term != _term || heartbeat.From != _leader
            || heartbeat.Commit > _commit)
        {
            response = default;
            return false;
        }

        Answered = (now, Answered is { SentAt: var latest } && latest > heartbeat.SentAt ? latest : heartbeat.SentAt);
        response = new RaftMessage
        {
            Type = RaftMessageType.HeartbeatResponse,
            From = _id,
            To = _leader,
            Term = _term,
            Context = heartbeat.Context,
            SentAt = heartbeat.SentAt,
        };
        return true;
    }

    /// <summary>Records a heartbeat response for a leader, if it is of the current term and its sender needs no entries.</summary>
    /// <param name="response">A message for this replica.</param>
    /// <returns>False, with no effect, if the core must process the message.</returns>
    public bool TryRecord(in RaftMessage response)
    {
        if (!IsActive || _leader != _id || response.Type != RaftMessageType.HeartbeatResponse || response.Term != _term)
        {
            return false;
        }

        foreach (ref var follower in _followers.AsSpan())
        {
            if (follower.Id == response.From && follower.ConfirmedSend is { } confirmed)
            {
                follower.ConfirmedSend = response.SentAt > confirmed ? response.SentAt : confirmed;
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether the proxy may send a leader's next heartbeats. If not, the core must get the tick, because a follower has stopped responding.</summary>
    /// <param name="now">The current time.</param>
    public bool CanSendRound(MonotonicTime now)
    {
        if (!IsActive || _leader != _id)
        {
            return false;
        }

        // The followers that were up to date at the start are a majority, so this is also the quorum check (Raft thesis, section 6.2).
        foreach (ref readonly var follower in _followers.AsSpan())
        {
            if (follower.ConfirmedSend is not null && !IsRecent(follower.ConfirmedSend, now))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Begins a round that <see cref="CanSendRound"/> has allowed. The driver then sends <see cref="HeartbeatAt"/> for each follower.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="elapsedTicks">The ticks since the last round, or since the core was parked; at least 1.</param>
    public void BeginRound(MonotonicTime now, int elapsedTicks) => (_lastRoundAt, TicksUntilLastRound) = (now, TicksUntilLastRound + elapsedTicks);

    /// <summary>Returns a heartbeat of the round that has just begun.</summary>
    /// <param name="index">Below <see cref="FollowerCount"/>.</param>
    public RaftMessage HeartbeatAt(int index) => new()
    {
        Type = RaftMessageType.Heartbeat,
        From = _id,
        To = _followers[index].Id,
        Term = _term,
        Commit = _followers[index].Commit,
        SentAt = _lastRoundAt,
    };

    /// <summary>Starts to act for a follower whose term is durable.</summary>
    internal void Follow(ReplicaId id, Term term, ReplicaId leader, LogIndex commit, int ticksUntilDue)
    {
        (_id, _term, _leader, _commit) = (id, term, leader, commit);
        (IsActive, TicksUntilDue) = (true, ticksUntilDue);
    }

    /// <summary>Starts to act for a leader whose whole log is committed, if a majority is up to date and has responded recently.</summary>
    internal void LeadIfSupported(ReplicaId id, Term term, LogIndex commit, ProgressTracker tracker, MonotonicTime now, TimeSpan maxSilence, int untilDue)
    {
        (_id, _term, _leader, _maxSilence) = (id, term, id, maxSilence);
        if (_followers.Length != tracker.Members.Length - 1)
        {
            _followers = new Peer[tracker.Members.Length - 1];
        }

        var (count, voters) = (0, 1);
        foreach (var member in tracker.Members)
        {
            if (member.Id != id)
            {
                var isUpToDate = member is { State: ProgressState.Replicate, FlowPaused: false, HasForgotten: false } && member.Match == commit
                    && IsRecent(member.ConfirmedSend, now);
                _followers[count++] = new Peer(member.Id, member.Match < commit ? member.Match : commit, isUpToDate ? member.ConfirmedSend : null);
                voters += isUpToDate && !member.IsLearner ? 1 : 0;
            }
        }

        (IsActive, TicksUntilDue) = (voters > tracker.Config.Voters.Length / 2, untilDue);
    }

    /// <summary>Updates a leader's view of its followers with the responses that the proxy has recorded.</summary>
    internal void ApplyResponses(ProgressTracker tracker)
    {
        foreach (ref readonly var follower in IsActive && _leader == _id ? _followers.AsSpan() : [])
        {
            if (follower.ConfirmedSend is { } confirmed && tracker.Find(follower.Id) is { } member && confirmed != member.ConfirmedSend)
            {
                (member.ConfirmedSend, member.RecentActive) = (confirmed, true);
            }
        }
    }

    /// <summary>Updates a leader's view of its followers after rounds of the proxy. The last one was a quorum check, so only later activity counts.</summary>
    internal void ApplyRounds(ProgressTracker tracker)
    {
        foreach (ref readonly var follower in _followers.AsSpan())
        {
            var member = tracker.Find(follower.Id)!;
            member.RecentActive = member.ConfirmedSend >= _lastRoundAt;
            member.SentCommit(follower.Commit);
        }
    }

    internal void Stop() => (IsActive, Answered, TicksUntilLastRound) = (false, null, 0);

    private bool IsRecent(MonotonicTime? confirmedSend, MonotonicTime now) => confirmedSend is { } sent && now - sent <= _maxSilence;

    /// <param name="Id">The member.</param>
    /// <param name="Commit">The commit index for its heartbeats. It does not exceed the match index, because the member's log may diverge after that.</param>
    /// <param name="ConfirmedSend">The latest send time that it has confirmed; null if it is not up to date, so that its responses go to the core.</param>
    private record struct Peer(ReplicaId Id, LogIndex Commit, MonotonicTime? ConfirmedSend);
}
