using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Reads;
using OrleansStore.Consensus.Replication;

namespace OrleansStore.Consensus;

/// <summary>Linearizable reads without a log entry: ReadIndex (Raft thesis, section 6.4) and leases (6.4.1).</summary>
public sealed partial class RaftCore
{
    // Requests that came before this leader committed an entry of its own term.
    private readonly List<RaftMessage> _earlyReads = [];

    /// <summary>Whether this replica may answer a read from its state machine at once: it leads, its lease is valid at <paramref name="now"/>, and
    /// its state machine has applied an entry of its own term and everything committed (invariant "lease safety").</summary>
    /// <param name="now">The current time; read after the request arrived, so that a lease that was valid then covers the read.</param>
    public bool HasLeaseForReads(MonotonicTime now)
    {
        Observe(now);
        return HasLeaseAtNow && HasCommittedInTerm && _log.Applied == _log.Commit;
    }

    /// <summary>
    /// Returns the time at which this replica's lease expires unless it is renewed or released first. Has no side effects; intended for external checkers.
    /// </summary>
    /// <param name="now">The current time; not earlier than the time of the last input.</param>
    /// <returns>Null if no lease is held at <paramref name="now"/>, or if leases are not based on promises.</returns>
    public MonotonicTime? LeaseEndAt(MonotonicTime now) =>
        _options.Lease == LeasePolicy.Promise && _role == RaftRole.Leader && _hibernation == HibernationPhase.Awake && _lease.IsValidAt(now, _tracker, Id)
            ? _lease.EndAt(now, _tracker, Id)
            : null;

    /// <summary>
    /// Requests the index that the state machine must have applied to serve a linearizable read. The result arrives as a <see cref="ReadState"/>. If leadership
    /// changes or a message is lost, no result arrives and the caller must retry.
    /// </summary>
    /// <param name="now">The current time; read after the request arrived.</param>
    /// <param name="requestId">Identifies the result. Must be unique among the pending requests of this replica.</param>
    /// <returns>False if no leader is known; no result will arrive.</returns>
    public bool ReadIndex(MonotonicTime now, ulong requestId)
    {
        Observe(now);
        WakeUp();
        var request = new RaftMessage { Type = RaftMessageType.ReadIndex, Context = requestId };
        if (_role != RaftRole.Leader && (_role != RaftRole.Follower || _leader == ReplicaId.None))
        {
            return false;
        }

        HandleReadIndex(request);
        return true;
    }

    // Raft thesis, section 6.4, step 1: a leader does not know the latest commit index until it has committed an entry of its own term.
    private bool HasCommittedInTerm => _log.TermAt(_log.Commit) == _term;

    private bool HasLeaseAtNow => _options.Lease switch
    {
        LeasePolicy.Promise => LeaseEndAt(_now) is not null,
        LeasePolicy.QuorumCheck => _role == RaftRole.Leader,
        _ => false,
    };

    private void HandleReadIndex(in RaftMessage request)
    {
        if (_role == RaftRole.Follower && _leader != ReplicaId.None)
        {
            Send(request with { To = _leader });
        }

        if (_role != RaftRole.Leader)
        {
            return;
        }

        if (!HasCommittedInTerm)
        {
            _earlyReads.Add(request);
        }
        else
        {
            ServeRead(request);
        }
    }

    private void ReleaseEarlyReads()
    {
        if (_earlyReads.Count == 0 || !HasCommittedInTerm)
        {
            return;
        }

        foreach (var request in _earlyReads)
        {
            ServeRead(request);
        }

        _earlyReads.Clear();
    }

    private void ServeRead(in RaftMessage request)
    {
        if (HasLeaseAtNow)
        {
            AnswerRead(request, _log.Commit);
            return;
        }

        _reads.Add(request, _log.Commit);
        if (_tracker.Find(Id) is { } self)
        {
            // In a group with a single voter, this confirmation completes the request.
            ConfirmReads(self, _reads.CurrentRound);
        }

        if (_reads.Count > 0)
        {
            BroadcastHeartbeat();
        }
    }

    private void ConfirmReads(Progress member, ulong round)
    {
        if (round <= member.ConfirmedReadRound)
        {
            return;
        }

        member.ConfirmedReadRound = round;
        var confirmed = _tracker.ConfirmedReadRound();
        while (_reads.TryTake(confirmed, out var request, out var index))
        {
            AnswerRead(request, index);
        }
    }

    private void AnswerRead(in RaftMessage request, LogIndex index)
    {
        if (request.From == ReplicaId.None || request.From == Id)
        {
            _readStates.Add(new ReadState(request.Context, index));
        }
        else
        {
            Send(new RaftMessage { Type = RaftMessageType.ReadIndexResponse, To = request.From, Index = index, Context = request.Context });
            if (_options.DelayCommitNotices && _tracker.Find(request.From) is { } member && member.CanAdvanceCommitTo(index))
            {
                // The follower cannot serve the read until it has applied this index, so send it the commit index now.
                SendHeartbeat(member);
            }
        }
    }

    private void HandleReadIndexResponse(in RaftMessage response)
    {
        if (_role == RaftRole.Follower)
        {
            _readStates.Add(new ReadState(response.Context, response.Index));
        }
    }
}
