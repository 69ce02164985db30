using OrleansStore.Consensus.Leadership;
using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Roles;

/// <summary>Changes the role (Raft figure 4), and clears the state that belonged to the previous one.</summary>
/// <remarks>
/// <code>
///             timeout                  majority of pre-votes               majority of votes
///  Follower ----------> PreCandidate -----------------------> Candidate -------------------> Leader
///     ^                      |                                    |                            |
///     +----------------------+------------------------------------+----------------------------+
///        a later term, a leader of this term, a lost election, or a leader without a quorum
/// </code>
/// </remarks>
internal sealed class RoleTransitions(
    InputClock clock,
    ReplicaState self,
    RaftLog log,
    ProgressTracker tracker,
    ElectionTimer electionTimer,
    LeaderLease lease,
    ReadLease readLease,
    ReadLeaseHolders holders,
    CommitOfferer offers,
    OfferedCommit offered,
    HeartbeatSender heartbeats,
    LinearizableReads reads,
    Proposer proposer,
    LeadershipTransfer transfer,
    PreferredLeaderPolicy preferredLeader)
{
    public void BecomeFollower(Term term, ReplicaId leader)
    {
        Reset(term);
        self.Role = RaftRole.Follower;
        self.Leader = leader;
    }

    /// <summary>Becomes a follower without a leader. The term does not change, so the vote is kept.</summary>
    public void StepDown() => BecomeFollower(self.Term, ReplicaId.None);

    public void BecomePreCandidate()
    {
        Invariant.Check(!self.IsLeader, "a leader does not campaign");

        // Neither the term nor the vote changes, which is the purpose of a pre-vote.
        tracker.ForgetVotes();
        self.Leader = ReplicaId.None;
        self.Role = RaftRole.PreCandidate;
    }

    public void BecomeCandidate()
    {
        Invariant.Check(!self.IsLeader, "a leader does not campaign");
        Reset(self.Term.Next);
        self.VoteFor(self.Id);
        self.Role = RaftRole.Candidate;
    }

    public void BecomeLeader()
    {
        Invariant.Check(!self.IsFollower, "a follower does not lead without an election");
        Reset(self.Term);
        self.Role = RaftRole.Leader;
        self.Leader = self.Id;
        electionTimer.CancelCampaignRequest();
        preferredLeader.BeginTerm();
        lease.BeginTerm(clock.Now);
        if (tracker.Find(self.Id) is { } own)
        {
            own.BecomeReplicate();
            own.RecentActive = true;
        }

        proposer.BeginTerm();
    }

    /// <summary>Accepts the sender of a message as the leader of the current term. A candidate gives up (Raft section 5.2).</summary>
    public void Follow(in RaftMessage message)
    {
        if (!self.IsFollower)
        {
            BecomeFollower(self.Term, message.From);
        }

        self.Leader = message.From;
        self.RecordLeaderSend(message.SentAt);
        electionTimer.Restart();
        electionTimer.CancelCampaignRequest();
    }

    private void Reset(Term term)
    {
        self.EnterTerm(term);
        self.Leader = ReplicaId.None;
        self.Hibernation = HibernationPhase.Awake;
        electionTimer.Restart();
        electionTimer.DrawTimeout();
        heartbeats.Reset();
        transfer.Abort();
        proposer.Reset();
        lease.Forfeit();
        reads.Reset();
        readLease.Reset();
        holders.Reset();
        offers.Reset();
        offered.Reset();
        transfer.Postponed = null;
        tracker.ForgetVotes();
        foreach (var member in tracker.Members)
        {
            member.Reset(member.Id == self.Id ? log.LastIndex : LogIndex.None, log.LastIndex.Next);
        }
    }
}
