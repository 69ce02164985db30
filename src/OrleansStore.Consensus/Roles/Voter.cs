using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Roles;

/// <summary>Answers requests for votes (Raft sections 5.2 and 5.4.1) and pre-votes (Raft thesis, section 9.6), in any role.</summary>
internal sealed class Voter(ReplicaState self, RaftLog log, ProgressTracker tracker, ElectionTimer electionTimer, VoteCommitIndex commitIndex, Outbox outbox)
{
    /// <summary>
    /// Whether this replica is not an initial member and has not yet received any entries from a leader. Such a replica must not vote. Every log is at least as
    /// long as its own, so it could elect a candidate that lacks committed entries and still lists an earlier replica with the same id as a member.
    /// </summary>
    private bool IsBlank => log.LastIndex == LogIndex.None && !tracker.Config.IsMember(self.Id) && !tracker.Config.Members.IsEmpty;

    public void HandleRequest(in RaftMessage request)
    {
        commitIndex.LearnFrom(request);
        var isPreVote = request.Type == RaftMessageType.PreVote;
        var canVote = self.Vote == request.From
            || (self.Vote == ReplicaId.None && self.Leader == ReplicaId.None)
            || (isPreVote && request.Term > self.Term);
        var isUpToDate = log.IsUpToDate(new EntryId(request.LogTerm, request.Index));
        var grants = canVote && isUpToDate && !IsBlank;
        Respond(request, grants);
        if (isPreVote && !isUpToDate && self.IsFollower && electionTimer.HasBaseTimeoutElapsed)
        {
            // The group needs a leader, and the candidate lacks entries that this replica has. The candidate cannot win, so this replica need not wait for its
            // turn in the campaign order.
            electionTimer.RequestCampaign();
        }

        if (grants && !isPreVote)
        {
            self.VoteFor(request.From);
            electionTimer.Restart();
        }
    }

    /// <summary>Rejects a pre-vote for an earlier term. Without a response, a candidate with a higher priority could keep asking forever.</summary>
    public void RejectStalePreVote(in RaftMessage request)
    {
        commitIndex.LearnFrom(request);
        Respond(request, grants: false);
    }

    private void Respond(in RaftMessage request, bool grants) => outbox.Send(commitIndex.AddTo(new RaftMessage
    {
        Type = request.Type == RaftMessageType.PreVote ? RaftMessageType.PreVoteResponse : RaftMessageType.VoteResponse,
        To = request.From,

        // A granted pre-vote carries the requested term. All other responses carry the voter's own term.
        Term = grants ? request.Term : self.Term,
        Reject = !grants,
    }));
}
