using OrleansStore.Consensus.Messages;

namespace OrleansStore.Consensus;

/// <summary>Handles messages from other replicas: checks the term (Raft section 5.1), then dispatches by type.</summary>
public sealed partial class RaftCore
{
    /// <summary>Processes a message.</summary>
    /// <param name="now">The current time; read after the message arrived.</param>
    /// <param name="message">A message that was checked for damage and comes from a replica of this group, or from this replica itself.</param>
    public StepStatus Step(MonotonicTime now, in RaftMessage message)
    {
        Observe(now);
        if (message.IsResponse && _tracker.Find(message.From) is null)
        {
            return StepStatus.UnknownPeer;
        }

        return StepChecked(message);
    }

    private StepStatus StepChecked(in RaftMessage message)
    {
        // Term 0 marks a request that a member forwards to its leader. It is valid in any term.
        if (message.Term > _term)
        {
            if (!TryEnterTermOf(message))
            {
                return StepStatus.Accepted;
            }
        }
        else if (message.Term < _term && message.Term != Term.None)
        {
            AnswerOldTerm(message);
            return StepStatus.Accepted;
        }
        else if (message.Type is RaftMessageType.Vote or RaftMessageType.PreVote && IsVoteBlockedByPromise && !message.IsTransfer)
        {
            return StepStatus.Accepted;
        }

        return Dispatch(message);
    }

    /// <returns>False if the message must be ignored.</returns>
    private bool TryEnterTermOf(in RaftMessage message)
    {
        var asksForVote = message.Type is RaftMessageType.Vote or RaftMessageType.PreVote;
        if (asksForVote && !message.IsTransfer && IsVoteBlocked)
        {
            // Raft thesis, sections 4.2.3 and 6.4.1: a replica with an active leader or an active promise neither votes nor changes its term.
            return false;
        }

        // Neither a pre-vote request nor a granted pre-vote changes the recipient's term.
        if (message.Type == RaftMessageType.PreVote || (message.Type == RaftMessageType.PreVoteResponse && !message.Reject))
        {
            return true;
        }

        BecomeFollower(message.Term, message.IsFromLeader ? message.From : ReplicaId.None);
        return true;
    }

    private void AnswerOldTerm(in RaftMessage message)
    {
        if (message.Type is RaftMessageType.Heartbeat or RaftMessageType.Append && (_options.CheckQuorum || _options.PreVote))
        {
            // A replica with a higher term could otherwise never rejoin. With pre-vote, its campaigns do not raise the term of the others, and they ignore it
            // while they hear from a leader. This response informs that leader of the higher term.
            Send(new RaftMessage { Type = RaftMessageType.AppendResponse, To = message.From });
        }
        else if (message.Type == RaftMessageType.PreVote)
        {
            // Without a response, a candidate with an old term and a higher priority could keep asking forever.
            LearnCommit(message);
            Send(WithCommitIndex(new RaftMessage { Type = RaftMessageType.PreVoteResponse, To = message.From, Term = _term, Reject = true }));
        }
    }

    private StepStatus Dispatch(in RaftMessage message)
    {
        if (Wakes(message))
        {
            WakeUp();
        }

        switch (message.Type)
        {
            case RaftMessageType.Vote or RaftMessageType.PreVote:
                HandleVoteRequest(message);
                break;
            case RaftMessageType.VoteResponse or RaftMessageType.PreVoteResponse:
                HandleVoteResponse(message);
                break;
            case RaftMessageType.Propose:
                return HandleForwardedProposal(message);
            case RaftMessageType.ReadIndex:
                HandleReadIndex(message);
                break;
            case RaftMessageType.ReadIndexResponse:
                HandleReadIndexResponse(message);
                break;
            case RaftMessageType.TransferLeadership:
                HandleTransferLeadership(message.From);
                break;
            case RaftMessageType.TimeoutNow:
                HandleTimeoutNow();
                break;
            case RaftMessageType.Append or RaftMessageType.Heartbeat or RaftMessageType.InstallSnapshot or RaftMessageType.Hibernate:
                HandleFromLeader(message);
                break;
            default:
                HandleFollowerResponse(message);
                break;
        }

        return StepStatus.Accepted;
    }

    /// <summary>
    /// Whether a message requests work, so that a sleeping or draining group must wake up. Responses to earlier heartbeats and successful appends do not.
    /// </summary>
    private static bool Wakes(in RaftMessage message) => message.Type switch
    {
        RaftMessageType.Hibernate or RaftMessageType.HibernateResponse or RaftMessageType.HeartbeatResponse => false,
        RaftMessageType.AppendResponse => message.Reject,
        _ => true,
    };

    /// <summary>Sends a message. The sender and the term default to those of this replica.</summary>
    private void Send(RaftMessage message)
    {
        message = message with { From = message.From == ReplicaId.None ? Id : message.From };
        if (message.Term == Term.None && message.Type is not (RaftMessageType.Propose or RaftMessageType.ReadIndex))
        {
            message = message with { Term = _term };
        }

        // Invariant "durable before acknowledged": the state that a message vouches for must be durable before the message is sent. This applies to all votes
        // and acknowledgements. A heartbeat response confirms a term, so it waits only while that term is not durable.
        var promises = message.Type is RaftMessageType.VoteResponse or RaftMessageType.PreVoteResponse or RaftMessageType.AppendResponse
            or RaftMessageType.HibernateResponse
            || (message.Type == RaftMessageType.HeartbeatResponse && _durableTerm != _term);
        (promises ? _messagesAfterAppend : _messages).Add(message);
    }
}
