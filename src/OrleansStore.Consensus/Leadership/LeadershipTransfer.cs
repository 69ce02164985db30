using OrleansStore.Consensus.Leases;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Leadership;

/// <summary>Leadership transfer (Raft thesis, section 3.10): the leader completes the target's log, and then tells the target to campaign.</summary>
internal sealed class LeadershipTransfer(
    ReplicaState self, RaftLog log, ProgressTracker tracker, ElectionTimer electionTimer, LeaderLease lease, ReadLeaseHolders holders, AppendSender appends,
    Outbox outbox)
{
    /// <summary>The target of a transfer that starts when the read leases have ended. Proposals are accepted until then.</summary>
    public ReplicaId? Postponed { get; set; }

    /// <summary>The target of the current transfer; <see cref="ReplicaId.None"/> if there is none.</summary>
    public ReplicaId Target { get; private set; }

    /// <summary>The last transfer that was started. It has failed if it has ended and this replica still leads in its term.</summary>
    public (Term Term, ReplicaId Target) LastAttempt { get; private set; }

    public bool IsInProgress => Target != ReplicaId.None;

    /// <summary>Starts a transfer on a leader. A follower forwards the request to its leader.</summary>
    public void Request(ReplicaId target)
    {
        if (self.HasLeaderToFollow)
        {
            outbox.Send(new RaftMessage { Type = RaftMessageType.TransferLeadership, From = target, To = self.Leader });
        }

        if (!self.IsLeader || tracker.Find(target) is not { IsLearner: false } member || Target == target)
        {
            return;
        }

        // A new request replaces the previous one, even if its target is the current leader.
        Abort();

        // The voters will ignore their promises, on which read leases depend.
        Postponed = target == self.Id || holders.TryDrain() ? null : target;
        if (target == self.Id || Postponed is not null)
        {
            return;
        }

        // The transfer gets a whole election timeout.
        electionTimer.Restart();
        (Target, LastAttempt) = (target, (self.Term, target));
        if (!TryHandOver(member))
        {
            appends.Send(member);
        }
    }

    /// <summary>Tells a member to campaign, if it is the target and holds the whole log.</summary>
    public bool TryHandOver(Progress member)
    {
        if (member.Id != Target || member.Match != log.LastIndex)
        {
            return false;
        }

        // Invariant "lease safety": from now on, voters may grant votes despite their promises, for as long as this message or the vote requests that it
        // triggers may be in flight.
        lease.Forfeit();
        outbox.Send(new RaftMessage { Type = RaftMessageType.TimeoutNow, To = member.Id });
        return true;
    }

    public void StartPostponed()
    {
        if (Postponed is { } target)
        {
            Postponed = null;
            Request(target);
        }
    }

    public void Abort() => Target = ReplicaId.None;
}
