using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Quorums;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus;

/// <summary>Elections: Raft section 5.2 and 5.4.1; pre-vote: Raft thesis, section 9.6; transfer: 3.10; promises: 6.4.1.</summary>
public sealed partial class RaftCore
{
    private bool _mayLead = true;

    // The remaining ticks during which a requested campaign is retried while it is undecided. Ticks during which a vote promise blocks the campaign do not
    // count. Retries are needed because the promises of other voters may expire slightly later, and those voters do not respond until then.
    private int _insistsForTicks;

    /// <summary>Whether this replica may campaign. A datacenter whose clock is too far off, or that is being drained, does not lead; it still votes.</summary>
    public bool MayLead
    {
        get => _mayLead;
        set => _mayLead = value;
    }

    /// <summary>
    /// Members with low election priority, for example because their disks are full; empty if all members are equal. Such a "spared" replica should lead only
    /// if no other can, so it waits longer before it campaigns. It still campaigns, because it may be the only replica with a complete log.
    /// </summary>
    public IReadOnlyCollection<ReplicaId> Spared { get; set; } = [];

    /// <summary>
    /// Members that may be log-only replicas, which hold the log but not the state. A leader never chooses one as its successor. Such a replica campaigns last,
    /// and leads only to replicate entries that the others lack.
    /// </summary>
    public IReadOnlyCollection<ReplicaId> Stateless { get; set; } = [];

    /// <summary>Whether this replica has low election priority (see <see cref="Spared"/>).</summary>
    public bool IsSpared => Spared.Contains(Id);

    // This delay exceeds the election timeout of the other replicas, including the last one in the campaign order.
    private int LowPriorityTicks => IsSpared || Stateless.Contains(Id) ? 2 * _options.ElectionTimeoutTicks : 0;

    /// <summary>Whether this replica could become leader now: it votes, it may lead, and no snapshot is being installed.</summary>
    public bool IsPromotable =>
        _mayLead && _log.InstallingSnapshot is null && _tracker.Find(Id) is { IsLearner: false };

    /// <summary>
    /// Starts a campaign, unless this replica is already the leader or is not promotable. If a vote promise is active, the campaign starts when the promise
    /// expires, unless a message from a leader arrives first. With promise-based leases, the request is repeated every heartbeat interval for one election
    /// timeout, because voters do not respond until their own promises expire.
    /// </summary>
    /// <param name="now">The current time.</param>
    public void Campaign(MonotonicTime now)
    {
        Observe(now);
        WakeUp();
        _insistsForTicks = _options.Lease == LeasePolicy.Promise ? _options.ElectionTimeoutTicks : 0;
        StartCampaign(isTransfer: false);
    }

    /// <summary>
    /// Reports to a follower that its link to the leader is broken, so that it need not wait for a full election timeout. The follower still waits for its vote
    /// promise to expire and for its turn in the campaign order.
    /// </summary>
    /// <param name="now">The current time.</param>
    public void SuspectLeader(MonotonicTime now)
    {
        Observe(now);
        if (_role == RaftRole.Follower && _hibernation == HibernationPhase.Awake)
        {
            _electionElapsedTicks = Math.Max(_electionElapsedTicks, _options.ElectionTimeoutTicks);
        }
    }

    /// <summary>
    /// Forgets the current leader, so that this follower may vote for another candidate before its election timeout. Vote promises still apply.
    /// </summary>
    internal void ForgetLeader(MonotonicTime now)
    {
        Observe(now);

        // A quorum-check lease is valid only while the followers remember their leader.
        if (_role == RaftRole.Follower && _options.Lease != LeasePolicy.QuorumCheck)
        {
            _leader = ReplicaId.None;
        }
    }

    /// <summary>Overrides the current election timeout.</summary>
    internal void SetElectionTimeout(int ticks) => _electionTimeoutTicks = ticks;

    private void DrawElectionTimeout() => _electionTimeoutTicks =
        _options.ElectionTimeoutTicks + (_options.Priority * _options.PriorityDelayTicks) + _random.Next(_options.ElectionJitterTicks);

    private void TickElection()
    {
        _electionElapsedTicks++;
        if (IsVoteBlockedByPromise)
        {
            // The priority delay and the jitter start when the promise expires. Otherwise they would have elapsed by then, and all replicas would campaign at
            // once and split the vote.
            _electionElapsedTicks = Math.Min(_electionElapsedTicks, _options.ElectionTimeoutTicks);
            return;
        }

        if (!IsPromotable)
        {
            return;
        }

        if (_electionElapsedTicks >= _electionTimeoutTicks + LowPriorityTicks || Insists())
        {
            _electionElapsedTicks = 0;
            StartCampaign(isTransfer: false);
        }
    }

    /// <summary>
    /// Returns whether it is time to start or retry a requested campaign. Retries use pre-votes, which do not bind the voters. After a split vote, the replica
    /// retries before the election timeout, once two rounds of messages have had time to complete. Only one replica is asked to campaign, so the split does not
    /// repeat.
    /// </summary>
    private bool Insists() => _insistsForTicks > 0 && _insistsForTicks-- > 0 && _role switch
    {
        RaftRole.Follower => true,
        RaftRole.PreCandidate => _electionElapsedTicks >= _options.HeartbeatTicks,
        _ => _electionElapsedTicks >= 2 * _options.HeartbeatTicks,
    };

    private bool IsVoteBlockedByPromise => _options.Lease == LeasePolicy.Promise && _promise.IsActiveAt(_now);

    private void StartCampaign(bool isTransfer)
    {
        if (_role == RaftRole.Leader || !IsPromotable || HasUnappliedConfigChange())
        {
            return;
        }

        // A promise to a leader also covers the replica's vote for itself, unless that leader requested this election.
        if (IsVoteBlockedByPromise && !isTransfer)
        {
            return;
        }

        if (_options.PreVote && !isTransfer)
        {
            BecomePreCandidate();
            RequestVotes(RaftMessageType.PreVote, RaftMessageType.PreVoteResponse, _term.Next, isTransfer: false);
        }
        else
        {
            RunForElection(isTransfer);
        }
    }

    private void RunForElection(bool isTransfer)
    {
        BecomeCandidate();
        RequestVotes(RaftMessageType.Vote, RaftMessageType.VoteResponse, _term, isTransfer);
    }

    private void RequestVotes(RaftMessageType request, RaftMessageType response, Term term, bool isTransfer)
    {
        var last = _log.LastEntry;
        foreach (var member in _tracker.Members)
        {
            if (!_tracker.Config.IsVoter(member.Id))
            {
                continue;
            }

            // Like any other vote, the replica's own vote counts only once it is durable.
            Send(member.Id == Id
                ? new RaftMessage { Type = response, To = Id, Term = term }
                : WithCommitIndex(
                    new RaftMessage { Type = request, To = member.Id, Term = term, Index = last.Index, LogTerm = last.Term, IsTransfer = isTransfer }));
        }
    }

    /// <summary>Whether a committed configuration change has not been applied yet. An election would then be held among the wrong members.</summary>
    private bool HasUnappliedConfigChange()
    {
        foreach (ref readonly var entry in _log.Slice(_log.Applied.Next, _log.Commit).Span)
        {
            if (entry.Type == EntryType.ConfigChange)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether this replica must ignore vote requests because a leader is, or may still be, active.</summary>
    private bool IsVoteBlocked => _options.Lease == LeasePolicy.Promise
        ? _promise.IsActiveAt(_now) || (_role == RaftRole.Leader && HasLeaseAtNow)
        : _options.CheckQuorum && _leader != ReplicaId.None && _electionElapsedTicks < _options.ElectionTimeoutTicks;

    /// <summary>Adds this replica's commit index, and the term of that entry, to a vote request or response.</summary>
    private RaftMessage WithCommitIndex(RaftMessage message) => _options.VotesCarryCommitIndex && _log.TermAt(_log.Commit) is { } term
        ? message with { Commit = _log.Commit, Context = term.Value }
        : message;

    /// <summary>Advances the commit index from a vote request or response.</summary>
    /// <remarks>
    /// A configuration takes effect when it is applied. A replica that does not know that a change is committed campaigns among removed members, yet refuses to
    /// vote for a candidate with a shorter log. The group would then have no leader even though a majority of its members is running. It is safe to adopt the
    /// sender's commit index if this log holds an entry with the same index and term, because the logs are then identical up to that entry (Raft figure 3, log
    /// matching).
    /// </remarks>
    private void LearnCommit(in RaftMessage message)
    {
        if (!_options.VotesCarryCommitIndex || _role == RaftRole.Leader || message.Commit <= _log.Commit
            || !_log.Contains(new EntryId(new Term(message.Context), message.Commit)))
        {
            return;
        }

        _log.CommitTo(message.Commit);
        if (_role != RaftRole.Follower && HasUnappliedConfigChange())
        {
            // The votes were requested from the previous configuration. The term does not change, so the vote is kept.
            BecomeFollower(_term, ReplicaId.None);
        }
    }

    /// <summary>
    /// Whether this replica is not an initial member and has not yet received any entries from a leader. Such a replica must not vote. Every log is at least as
    /// long as its own, so it could elect a candidate that lacks committed entries and still lists an earlier replica with the same id as a member.
    /// </summary>
    private bool IsBlank => _log.LastIndex == LogIndex.None && !_tracker.Config.IsMember(Id) && !_tracker.Config.Members.IsEmpty;

    private void HandleVoteRequest(in RaftMessage request)
    {
        LearnCommit(request);
        var isPreVote = request.Type == RaftMessageType.PreVote;
        var canVote = _vote == request.From
            || (_vote == ReplicaId.None && _leader == ReplicaId.None)
            || (isPreVote && request.Term > _term);
        var isUpToDate = _log.IsUpToDate(new EntryId(request.LogTerm, request.Index));
        var grants = canVote && isUpToDate && !IsBlank;
        Send(WithCommitIndex(new RaftMessage
        {
            Type = isPreVote ? RaftMessageType.PreVoteResponse : RaftMessageType.VoteResponse,
            To = request.From,

            // A granted pre-vote carries the requested term. All other responses carry the voter's own term.
            Term = grants ? request.Term : _term,
            Reject = !grants,
        }));
        if (isPreVote && !isUpToDate && _options.Lease == LeasePolicy.Promise && _role == RaftRole.Follower
            && _electionElapsedTicks >= _options.ElectionTimeoutTicks)
        {
            // The group needs a leader, and the candidate lacks entries that this replica has. The candidate cannot win, so this replica need not wait for its
            // turn in the campaign order.
            _insistsForTicks = _options.ElectionTimeoutTicks;
        }

        if (grants && !isPreVote)
        {
            Invariant.Check(_vote == ReplicaId.None || _vote == request.From, $"second vote in term {_term}: {_vote}, then {request.From}");
            _vote = request.From;
            _electionElapsedTicks = 0;
        }
    }

    private void HandleVoteResponse(in RaftMessage response)
    {
        LearnCommit(response);

        // Only responses to the current request count. A granted pre-vote must carry the term that is being requested now, because a grant for an earlier
        // campaign says nothing about this one. Vote responses from earlier terms were already dropped by the term check.
        var isAwaited = (_role, response.Type) switch
        {
            (RaftRole.Candidate, RaftMessageType.VoteResponse) => true,
            (RaftRole.PreCandidate, RaftMessageType.PreVoteResponse) => response.Reject || response.Term == _term.Next,
            _ => false,
        };
        if (!isAwaited)
        {
            return;
        }

        _tracker.RecordVote(response.From, granted: !response.Reject);
        switch (_tracker.TallyVotes())
        {
            case VoteResult.Won when _role == RaftRole.PreCandidate:
                RunForElection(isTransfer: false);
                break;
            case VoteResult.Won when _tracker.Find(Id)?.Vote != true:
                // Invariant "durable before acknowledged", Raft figure 2: this replica's own term and vote are not durable yet. If it became leader now and
                // then crashed, the same voters could elect it again in this term, and it could write different entries with the same index and term.
                break;
            case VoteResult.Won:
                BecomeLeader();
                BroadcastAppend();
                break;
            case VoteResult.Lost:
                // Raft section 5.2: wait for a new random timeout. The term does not change, so the vote is kept.
                _insistsForTicks = 0;
                BecomeFollower(_term, ReplicaId.None);
                break;
            default:
                break;
        }
    }
}
