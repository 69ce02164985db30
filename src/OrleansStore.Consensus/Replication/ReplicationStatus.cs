using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Replication;

/// <summary>Reports how far the log has been replicated. Only a leader knows the progress of the other members.</summary>
internal sealed class ReplicationStatus(ReplicaState self, RaftLog log, ProgressTracker tracker, LeaderPreferences preferences)
{
    private ReadOnlySpan<Progress> KnownMembers => self.IsLeader ? tracker.Members : [];

    /// <inheritdoc cref="RaftCore.MatchIndexOf"/>
    public LogIndex? MatchIndexOf(ReplicaId member) => self.IsLeader ? tracker.Find(member)?.Match : null;

    /// <inheritdoc cref="RaftCore.CountDurableCopies"/>
    public int CountDurableCopies(LogIndex index)
    {
        var copies = 0;
        foreach (var member in KnownMembers)
        {
            copies += !member.HasForgotten && member.Match >= index ? 1 : 0;
        }

        return copies;
    }

    /// <summary>Whether a follower has reported that a caller waits for its commits.</summary>
    public bool DoesFollowerAwaitCommits()
    {
        foreach (var member in KnownMembers)
        {
            if (member.AwaitsCommits)
            {
                return true;
            }
        }

        return false;
    }

    /// <inheritdoc cref="RaftCore.ServedIndex"/>
    public LogIndex ServedIndex()
    {
        var served = log.LastIndex;
        foreach (var member in KnownMembers)
        {
            if (preferences.LowPriority.Contains(member.Id))
            {
                // A member with low election priority may be unable to accept entries for a long time.
                continue;
            }

            // Ignore members that are probed and do not respond. Also ignore members behind the start of the log, which need another snapshot anyway.
            var reached = member.State switch
            {
                ProgressState.Replicate => member.Match,
                ProgressState.Snapshot when member.PendingSnapshot != LogIndex.None => member.PendingSnapshot,
                ProgressState.Probe when member.RecentActive => member.Next.Previous,
                _ => served,
            };
            served = reached < served && reached >= log.Prev.Index ? reached : served;
        }

        return served;
    }

    /// <inheritdoc cref="RaftCore.HeldByAll"/>
    public LogIndex HeldByAll(bool countSilent)
    {
        if (!self.IsLeader)
        {
            return LogIndex.None;
        }

        var held = log.Durable;
        foreach (var member in tracker.Members)
        {
            var counts = countSilent || member.RecentActive || member.State == ProgressState.Snapshot;
            held = counts && member.Match < held ? member.Match : held;
        }

        return held;
    }
}
