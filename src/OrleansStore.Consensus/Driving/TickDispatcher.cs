using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.Roles;
using OrleansStore.Consensus.State;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Driving;

/// <summary>Passes each tick to the current role, and tells the driver how many ticks it may skip. No time passes for a sleeping replica.</summary>
internal sealed class TickDispatcher(
    ReplicaState self, ElectionTimer electionTimer, ReadLease readLease, HeartbeatSender heartbeats, Candidate candidate, Leader leader)
{
    /// <inheritdoc cref="RaftCore.TicksUntilDue"/>
    public int TicksUntilDue => (self.Hibernation, self.Role) switch
    {
        (HibernationPhase.Asleep, _) => int.MaxValue,
        (HibernationPhase.Awake, RaftRole.Leader) when !heartbeats.HasPendingCommitNotice =>
            Math.Max(1, Math.Min(heartbeats.TicksUntilIntervalEnds, electionTimer.TicksUntilBaseTimeout)),
        (HibernationPhase.Awake, RaftRole.Follower) when !electionTimer.IsCampaignRequested =>
            Math.Max(1, Math.Min(readLease.TicksUntilRenewal, Math.Min(electionTimer.TicksUntilTimeout, electionTimer.TicksUntilBaseTimeout))),
        _ => 1,
    };

    public void Tick()
    {
        if (self.Hibernation == HibernationPhase.Asleep)
        {
            return;
        }

        if (self.IsLeader)
        {
            leader.Tick();
        }
        else
        {
            candidate.Tick();
            readLease.RenewIfDue();
        }
    }

    /// <inheritdoc cref="RaftCore.PassTicks"/>
    public void Skip(int count)
    {
        Invariant.Check(count >= 0, $"{count} ticks cannot have passed");
        if (self.Hibernation != HibernationPhase.Asleep)
        {
            electionTimer.Advance(count);
            heartbeats.Advance(count);
        }
    }
}
