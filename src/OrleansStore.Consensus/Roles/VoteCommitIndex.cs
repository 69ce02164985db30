using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Roles;

/// <summary>Spreads the commit index with vote requests and responses, so that it advances even without a leader.</summary>
/// <remarks>
/// A configuration takes effect when it is applied. A replica that does not know that a change is committed campaigns among removed members, yet refuses to
/// vote for a candidate with a shorter log. The group would then have no leader even though a majority of its members is running. It is safe to adopt the
/// sender's commit index if this log holds an entry with the same index and term, because the logs are then identical up to that entry (Raft figure 3, log
/// matching).
/// </remarks>
internal sealed class VoteCommitIndex(RaftOptions options, ReplicaState self, RaftLog log, RoleTransitions transitions)
{
    /// <summary>Adds this replica's commit index, and the term of that entry, to a vote request or response.</summary>
    public RaftMessage AddTo(RaftMessage message) => options.VotesCarryCommitIndex && log.TermAt(log.Commit) is { } term
        ? message with { Commit = log.Commit, Context = term.Value }
        : message;

    /// <summary>Advances the commit index from a vote request or response.</summary>
    public void LearnFrom(in RaftMessage message)
    {
        if (!options.VotesCarryCommitIndex || self.IsLeader || message.Commit <= log.Commit
            || !log.Contains(new EntryId(new Term(message.Context), message.Commit)))
        {
            return;
        }

        log.CommitTo(message.Commit);
        if (!self.IsFollower && log.HasConfigChangeToApply())
        {
            // The votes were requested from the previous configuration.
            transitions.StepDown();
        }
    }
}
