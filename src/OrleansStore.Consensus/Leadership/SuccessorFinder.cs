using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Leadership;

/// <summary>Chooses the target of a leadership transfer.</summary>
internal sealed class SuccessorFinder(
    ReplicaState self, RaftLog log, ProgressTracker tracker, LeaderPreferences preferences, PendingConfigChange pendingConfig, LeadershipTransfer transfer)
{
    /// <inheritdoc cref="RaftCore.FindSuccessor"/>
    public ReplicaId FindImmediateSuccessor()
    {
        var found = ReplicaId.None;
        if (self.IsLeader)
        {
            foreach (var member in tracker.Members)
            {
                var canLead = IsActiveFullReplica(member) && !member.IsLearner && member.Match == log.LastIndex;
                found = canLead && (found == ReplicaId.None || RankOf(member.Id) > RankOf(found)) ? member.Id : found;
            }
        }

        return found;
    }

    /// <inheritdoc cref="RaftCore.FindRelief"/>
    public ReplicaId FindNormalPrioritySuccessor()
    {
        var found = ReplicaId.None;
        if (self.IsLeader && !pendingConfig.IsChangingMembers)
        {
            foreach (var member in tracker.Members)
            {
                var canLead = !preferences.LowPriority.Contains(member.Id) && CanTakeOverSoon(member.Id);
                found = canLead && (found == ReplicaId.None || RankOf(member.Id) > RankOf(found)) ? member.Id : found;
            }
        }

        return found;
    }

    /// <summary>Whether a replica is a voter that holds all committed entries, so that it can lead once the entries in flight arrive.</summary>
    public bool CanTakeOverSoon(ReplicaId replica) =>
        tracker.Config.IsVoter(replica) && tracker.Find(replica) is { } member && IsActiveFullReplica(member) && member.Match >= log.Commit;

    private bool IsActiveFullReplica(Progress member) =>
        member.Id != self.Id && !preferences.LogOnly.Contains(member.Id) && member is { RecentActive: true, State: ProgressState.Replicate };

    // A voter that has just failed to take over may not be allowed to lead, for example because of its clock.
    private int RankOf(ReplicaId member) => !transfer.IsInProgress && transfer.LastAttempt == (self.Term, member)
        ? -1
        : (preferences.LowPriority.Contains(member) ? 0 : 2) + (member == preferences.Preferred ? 1 : 0);
}
