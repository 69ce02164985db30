using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Quorums;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Roles;

/// <summary>Starts campaigns and counts their votes (Raft section 5.2). A pre-vote comes first (Raft thesis, section 9.6).</summary>
internal sealed class Candidate(
    RaftOptions options,
    ReplicaState self,
    RaftLog log,
    ProgressTracker tracker,
    LeaderPreferences preferences,
    ElectionTimer electionTimer,
    LeaseRules leases,
    VoteCommitIndex commitIndex,
    RoleTransitions transitions,
    AppendSender appends,
    Outbox outbox)
{
    /// <inheritdoc cref="RaftCore.IsPromotable"/>
    public bool IsPromotable => preferences.MayLead && log.InstallingSnapshot is null && tracker.Find(self.Id) is { IsLearner: false };

    // This delay exceeds the election timeout of the other replicas, including the last one in the campaign order.
    private int LowPriorityDelayTicks =>
        preferences.LowPriority.Contains(self.Id) || preferences.LogOnly.Contains(self.Id) ? 2 * options.ElectionTimeoutTicks : 0;

    /// <summary>Processes a tick of a replica that is not the leader.</summary>
    public void Tick()
    {
        electionTimer.Advance(1);
        if (leases.IsBoundByPromise)
        {
            // The priority delay and the jitter start when the promise expires. Otherwise they would have elapsed by then, and all replicas would campaign at
            // once and split the vote.
            electionTimer.HoldAtBaseTimeout();
        }
        else if (IsPromotable && (electionTimer.TicksUntilTimeout + LowPriorityDelayTicks <= 0 || electionTimer.TickCampaignRequest(self.Role)))
        {
            electionTimer.Restart();
            Campaign(isTransfer: false);
        }
    }

    /// <summary>Starts a campaign, if this replica may.</summary>
    /// <param name="isTransfer">Whether the leader requested this election. It has given up its lease, so neither promises nor a pre-vote apply.</param>
    public void Campaign(bool isTransfer)
    {
        // Until a committed configuration change is applied, an election would be held among the wrong members.
        if (self.IsLeader || !IsPromotable || log.HasConfigChangeToApply())
        {
            return;
        }

        // A promise to a leader also covers the replica's vote for itself.
        if (leases.IsBoundByPromise && !isTransfer)
        {
            return;
        }

        if (options.PreVote && !isTransfer)
        {
            transitions.BecomePreCandidate();
            RequestVotes(RaftMessageType.PreVote, RaftMessageType.PreVoteResponse, self.Term.Next, isTransfer: false);
        }
        else
        {
            StartElection(isTransfer);
        }
    }

    public void HandleResponse(in RaftMessage response)
    {
        commitIndex.LearnFrom(response);
        if (!IsForCurrentCampaign(response))
        {
            return;
        }

        tracker.RecordVote(response.From, granted: !response.Reject);
        switch (tracker.TallyVotes())
        {
            case VoteResult.Won when self.Role == RaftRole.PreCandidate:
                StartElection(isTransfer: false);
                break;
            case VoteResult.Won when tracker.Find(self.Id)?.Vote != true:
                // Invariant "durable before acknowledged", Raft figure 2: this replica's own term and vote are not durable yet. If it became leader now and
                // then crashed, the same voters could elect it again in this term, and it could write different entries with the same index and term.
                break;
            case VoteResult.Won:
                transitions.BecomeLeader();
                appends.Broadcast();
                break;
            case VoteResult.Lost:
                // Raft section 5.2: wait for a new random timeout.
                electionTimer.CancelCampaignRequest();
                transitions.StepDown();
                break;
            default:
                break;
        }
    }

    // A granted pre-vote must carry the term that is being requested now, because a grant for an earlier campaign says nothing about this one. Vote responses
    // from earlier terms were already dropped by the term check.
    private bool IsForCurrentCampaign(in RaftMessage response) => (self.Role, response.Type) switch
    {
        (RaftRole.Candidate, RaftMessageType.VoteResponse) => true,
        (RaftRole.PreCandidate, RaftMessageType.PreVoteResponse) => response.Reject || response.Term == self.Term.Next,
        _ => false,
    };

    private void StartElection(bool isTransfer)
    {
        transitions.BecomeCandidate();
        RequestVotes(RaftMessageType.Vote, RaftMessageType.VoteResponse, self.Term, isTransfer);
    }

    private void RequestVotes(RaftMessageType request, RaftMessageType response, Term term, bool isTransfer)
    {
        var last = log.LastEntry;
        foreach (var member in tracker.Members)
        {
            if (!tracker.Config.IsVoter(member.Id))
            {
                continue;
            }

            // Like any other vote, the replica's own vote counts only once it is durable.
            outbox.Send(member.Id == self.Id
                ? new RaftMessage { Type = response, To = self.Id, Term = term }
                : commitIndex.AddTo(
                    new RaftMessage { Type = request, To = member.Id, Term = term, Index = last.Index, LogTerm = last.Term, IsTransfer = isTransfer }));
        }
    }
}
