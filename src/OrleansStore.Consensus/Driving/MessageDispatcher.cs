using OrleansStore.Consensus.Leadership;
using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.Roles;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Driving;

/// <summary>Checks the term of each message (Raft section 5.1), and then passes the message to the handler of its type.</summary>
internal sealed class MessageDispatcher(
    RaftOptions options,
    ReplicaState self,
    LeaseRules leases,
    ReadLease readLease,
    ReadLeaseGranter granter,
    OfferedCommit offered,
    LinearizableReads reads,
    Proposer proposer,
    LeadershipTransfer transfer,
    RoleTransitions transitions,
    Voter voter,
    Candidate candidate,
    Follower follower,
    Leader leader,
    Hibernator hibernator,
    Outbox outbox)
{
    public StepStatus Step(in RaftMessage message)
    {
        // Term 0 marks a request that a member forwards to its leader. It is valid in any term.
        if (message.Term < self.Term && message.Term != Term.None)
        {
            AnswerEarlierTerm(message);
            return StepStatus.Accepted;
        }

        if (IsDisruptiveVoteRequest(message) || IsOvertakenSnapshot(message))
        {
            return StepStatus.Accepted;
        }

        if (message.Term > self.Term && !CarriesProposedTerm(message))
        {
            transitions.BecomeFollower(message.Term, message.IsFromLeader ? message.From : ReplicaId.None);
        }

        if (RequestsWork(message))
        {
            hibernator.Wake();
        }

        return Dispatch(message);
    }

    /// <summary>Whether the message carries a term that has not begun. A pre-vote request and its grant do, so neither changes the recipient's term.</summary>
    private static bool CarriesProposedTerm(in RaftMessage message) =>
        message.Type == RaftMessageType.PreVote || (message.Type == RaftMessageType.PreVoteResponse && !message.Reject);

    /// <summary>Whether the message wakes a sleeping or draining group. Responses to earlier heartbeats and successful appends need no work.</summary>
    private static bool RequestsWork(in RaftMessage message) => message.Type switch
    {
        RaftMessageType.Hibernate or RaftMessageType.HibernateResponse or RaftMessageType.HeartbeatResponse => false,
        RaftMessageType.CommitOffer or RaftMessageType.ReadLeaseRequest or RaftMessageType.ReadLeaseGrant => false,
        RaftMessageType.AppendResponse => message.Reject,
        _ => true,
    };

    // Snapshots travel apart from other messages, so the handshake can overtake one. It would wake only this replica, which would then campaign.
    private bool IsOvertakenSnapshot(in RaftMessage message) =>
        message.Type == RaftMessageType.InstallSnapshot && !self.IsAwake && message.Term == self.Term && message.SentAt < self.LastLeaderSend;

    // Raft thesis, sections 4.2.3 and 6.4.1: a replica with an active leader or an active promise neither votes nor changes its term, unless that leader
    // requested the election.
    private bool IsDisruptiveVoteRequest(in RaftMessage message) =>
        message.Type is RaftMessageType.Vote or RaftMessageType.PreVote && !message.IsTransfer
        && (message.Term > self.Term ? leases.MayHaveActiveLeader : leases.IsBoundByPromise);

    private void AnswerEarlierTerm(in RaftMessage message)
    {
        if (message.Type is RaftMessageType.Heartbeat or RaftMessageType.Append && (options.CheckQuorum || options.PreVote))
        {
            // A replica with a higher term could otherwise never rejoin. With pre-vote, its campaigns do not raise the term of the others, and they ignore it
            // while they hear from a leader. This response informs that leader of the higher term.
            outbox.Send(new RaftMessage { Type = RaftMessageType.AppendResponse, To = message.From });
        }
        else if (message.Type == RaftMessageType.PreVote)
        {
            voter.RejectStalePreVote(message);
        }
    }

    private StepStatus Dispatch(in RaftMessage message)
    {
        switch (message.Type)
        {
            case RaftMessageType.Vote or RaftMessageType.PreVote:
                voter.HandleRequest(message);
                break;
            case RaftMessageType.VoteResponse or RaftMessageType.PreVoteResponse:
                candidate.HandleResponse(message);
                break;
            case RaftMessageType.Propose:
                return proposer.HandleForwarded(message);
            case RaftMessageType.ReadIndex:
                reads.HandleRequest(message);
                break;
            case RaftMessageType.ReadIndexResponse:
                reads.HandleResponse(message);
                break;
            case RaftMessageType.TransferLeadership:
                transfer.Request(message.From);
                break;
            case RaftMessageType.TimeoutNow:
                follower.HandleTimeoutNow();
                break;
            case RaftMessageType.Append or RaftMessageType.Heartbeat or RaftMessageType.InstallSnapshot:
                follower.HandleFromLeader(message);
                break;
            case RaftMessageType.Hibernate:
                hibernator.HandleRequest(message);
                break;
            case RaftMessageType.CommitOffer:
                offered.Accept(message.Index);
                break;
            case RaftMessageType.ReadLeaseRequest:
                granter.HandleRequest(message);
                break;
            case RaftMessageType.ReadLeaseGrant:
                readLease.HandleGrant(message);
                break;
            default:
                leader.HandleResponse(message);
                break;
        }

        return StepStatus.Accepted;
    }
}
