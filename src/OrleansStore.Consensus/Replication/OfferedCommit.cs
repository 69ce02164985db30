using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Replication;

/// <summary>The follower's side of a commit offer. The leader has the offered entries on its disk, and this replica's copy completes a majority.</summary>
internal sealed class OfferedCommit(ReplicaState self, RaftLog log)
{
    // The highest offer of this term. It is kept because it can overtake its entries, and usually arrives before they are durable.
    private LogIndex _offered;

    public void Accept(LogIndex index)
    {
        _offered = index > _offered ? index : _offered;
        CommitDurable();
    }

    /// <summary>Commits the offered entries that are durable here. An entry of the current term also proves that the log matches the leader's.</summary>
    public void CommitDurable() => log.TryCommit(_offered < log.Durable ? _offered : log.Durable, self.Term);

    public void Reset() => _offered = LogIndex.None;
}
