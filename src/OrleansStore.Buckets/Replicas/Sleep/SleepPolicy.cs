using OrleansStore.Buckets.Replicas.Leader;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Buckets.Replicas.Members;
using OrleansStore.Buckets.Replicas.Requests;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Sleep;

/// <summary>Decides when an idle replica hibernates, and wakes it when it is needed.</summary>
internal sealed class SleepPolicy(
    RaftCore core, AppliedState applied, ReplicaClock clock, ReplicaConditions conditions, Backlog backlog, SnapshotKeeper snapshots, LeaseKeeper leases,
    Leadership leadership, BucketReplicaOptions options)
{
    // The maximum delay of an expiry that is acceptable while the bucket sleeps.
    private static readonly TimeSpan MaxLeadAsleep = TimeSpan.FromSeconds(1);

    private MonotonicTime _lastUsed = clock.Now;

    // Set if the reachable members changed while this replica slept. The group may have accepted writes and gone back to sleep without it.
    private bool _mayHaveMissedWrites;

    /// <inheritdoc cref="BucketReplica.LastUsed"/>
    public MonotonicTime LastUsed => _lastUsed;

    // Buckets are woken by the wall clock, which this bucket may be ahead of. An expiry is on time only if it is due after the wall clock has caught up.
    private bool WouldWakeLate =>
        applied.State.NextDueTime is { } due && clock.ReadBucketTime() - clock.Wall is var lead && lead > MaxLeadAsleep
        && (due - clock.Wall) * (1 - ReplicaClock.RateWhileAhead) < lead;

    // A witness drops its records only as a follower.
    private bool MustHandOver => applied.State.IsHollow || applied.IsWitness;

    private bool IsUnused => clock.Now - _lastUsed >= options.HibernateAfter;

    /// <summary>Restarts the idle time.</summary>
    public void MarkUsed() => _lastUsed = clock.Now;

    /// <summary>Notes that other members are reachable than before.</summary>
    public void OnReachabilityChanged() => _mayHaveMissedWrites |= core.Hibernation == HibernationPhase.Asleep;

    /// <summary>Wakes the replica for due work. It campaigns if no leader is known.</summary>
    public void Wake()
    {
        MarkUsed();
        var isLeaderless = core.Leader == ReplicaId.None || core.Hibernation == HibernationPhase.Asleep;

        // Also cancel a hibernation handshake that is in progress. It began earlier, and the group would sleep through the due work.
        core.Wake(clock.Now);
        if (isLeaderless)
        {
            leadership.CampaignIfFirst();
        }
    }

    /// <summary>Wakes the replica if it may have missed writes, so that the leader sends them. Local reads do not wake one that has missed nothing.</summary>
    public void WakeIfBehind()
    {
        if (_mayHaveMissedWrites)
        {
            _mayHaveMissedWrites = false;
            core.Wake(clock.Now);
        }
    }

    public void Tick()
    {
        UpdateReadLease();
        if (IsUnused && !(conditions.StaysAwake && core.Role == RaftRole.Leader))
        {
            TryHibernate();
        }

        core.IsIdle = backlog.IsEmpty && !conditions.IsChangingMembers && clock.Now - _lastUsed >= options.Raft.TickInterval * options.Raft.HeartbeatTicks;
    }

    /// <summary>Decides whether a follower keeps a read lease. The leader does not see local reads, and stays awake while any lease runs.</summary>
    public void UpdateReadLease() => core.ReadLease.IsWanted =
        conditions is { ReadsLocally: true, RefusesWritesWith: null } && !applied.State.IsHollow && (conditions.StaysAwake || !IsUnused);

    private void TryHibernate()
    {
        if (core.Role == RaftRole.Leader && applied.State is { NeedsLeader: true, LockCount: 0, ErrandCount: 0 })
        {
            leases.ProposeExpiries(isBeforeSleep: true);
        }

        if (core.Hibernation != HibernationPhase.Awake || !backlog.IsEmpty || snapshots.IsTaking || applied.State.NeedsLeader)
        {
            return;
        }

        if (core.Role != RaftRole.Leader)
        {
            core.TryDoze(clock.Now);
        }
        else if (!conditions.IsChangingMembers && !MustHandOver && !WouldWakeLate && !core.TryHibernate(clock.Now, conditions.Unreachable))
        {
            // A member is lagging. Check again later instead of on every tick.
            _lastUsed = clock.Now + (options.HibernateAfter * -0.9);
        }
    }
}
