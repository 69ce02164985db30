using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Reads;
using OrleansStore.Consensus.State;

namespace OrleansStore.Consensus.Replication;

/// <summary>Paces and sends a leader's heartbeats. A heartbeat renews the lease, confirms pending reads and carries the commit index.</summary>
/// <remarks>Commit notices are heartbeats too, because the driver batches heartbeats with those of other groups.</remarks>
internal sealed class HeartbeatSender(
    RaftOptions options, InputClock clock, ReplicaState self, RaftLog log, ProgressTracker tracker, ReadIndexQueue readQueue, Outbox outbox)
{
    // A group that has committed this often during a tick is likely to append again during the next one.
    private const int BusyCommits = 4;

    private int _idleTicks = options.IdleHeartbeatTicks;
    private int _commitsInTick;
    private bool _wasBusy;

    /// <summary>Whether the group has had no requests for a while, which lengthens the interval.</summary>
    public bool IsIdle { get; set; }

    /// <summary>The ticks since the interval began.</summary>
    public int ElapsedTicks { get; private set; }

    /// <summary>Whether a follower may be unaware of the latest commit index, with no message in flight that carries it.</summary>
    public bool HasPendingCommitNotice { get; private set; }

    public int TicksUntilIntervalEnds => (IsIdle ? _idleTicks : options.HeartbeatTicks) - ElapsedTicks;

    public bool HasIntervalEnded => TicksUntilIntervalEnds <= 0;

    /// <summary>Whether the interval has ended, or a commit notice is due. A notice replaces the next regular heartbeat.</summary>
    public bool IsDue => HasIntervalEnded || (HasPendingCommitNotice && !HasProposalInFlight && !_wasBusy);

    // While a proposal is in flight, another append is likely to follow soon and will carry the commit index.
    private bool HasProposalInFlight => log.Commit != log.LastIndex;

    public void AdaptTo(TimeSpan roundTrip) => _idleTicks = options.IdleHeartbeatTicksAt(roundTrip);

    public void Advance(int ticks)
    {
        ElapsedTicks += ticks;
        (_wasBusy, _commitsInTick) = (_commitsInTick >= BusyCommits, 0);
    }

    public void CountCommit() => _commitsInTick++;

    public void RestartInterval() => ElapsedTicks = 0;

    /// <summary>Restarts the interval and drops any pending commit notice.</summary>
    public void Reset()
    {
        ElapsedTicks = 0;
        HasPendingCommitNotice = false;
    }

    public void Broadcast()
    {
        foreach (var member in tracker.Members)
        {
            if (member.Id != self.Id)
            {
                Send(member);
            }
        }
    }

    public void Send(Progress member)
    {
        // The commit index must not exceed the follower's match index, because the follower's log may diverge after it.
        var commit = member.Match < log.Commit ? member.Match : log.Commit;
        var round = readQueue.CurrentRound;
        outbox.Send(new RaftMessage { Type = RaftMessageType.Heartbeat, To = member.Id, Commit = commit, Context = round, SentAt = clock.Now });
        member.SentCommit(commit);
    }

    /// <summary>Schedules a commit notice for the followers, and sends it immediately to those that are waiting for commits.</summary>
    public void ScheduleCommitNotice()
    {
        HasPendingCommitNotice = true;
        if (!self.IsAwake || HasProposalInFlight)
        {
            return;
        }

        foreach (var member in tracker.Members)
        {
            if (member.AwaitsCommits && member.Match == log.Commit && member.CanAdvanceCommitTo(log.Commit))
            {
                Send(member);
            }
        }
    }
}
