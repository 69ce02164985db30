using OrleansStore.Buckets.Replicas.Leader;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Buckets.Replicas.Members;
using OrleansStore.Buckets.Replicas.Requests;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Driving;

namespace OrleansStore.Buckets.Replicas.Sleep;

/// <summary>Decides for how long an awake replica can do without ticks and flushes, so that a heartbeat proxy may act for it.</summary>
/// <remarks>Work that a tick or a flush starts without an input needs a condition here. Otherwise it waits until the replica is unparked.</remarks>
internal sealed class ParkingPolicy(
    RaftCore core, AppliedState applied, ReplicaClock clock, ReplicaConditions conditions, Backlog backlog, WriteQueue writes, DeferredReplay replay,
    SnapshotKeeper snapshots, DueTimeKeeper dueTime, LogOnlyMembers members, LeaderTenure tenure, SleepPolicy sleep, BucketReplicaOptions options)
{
    // Upkeep that has no deadline, such as dropping the changes that were kept for a watch, waits for at most this long.
    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(30);

    private bool HasLeaderDuties => !tenure.HasBegun || applied.State.PartCount > 0 || conditions.IsChangingMembers || members.HasWork;

    private bool MustHandOver => !core.MayLead || core.IsSpared || core.Stateless.Contains(core.Id);

    /// <summary>Returns how long the replica may be parked, as of the end of a flush. The result is not positive if it must not be parked.</summary>
    public TimeSpan FindDuration()
    {
        if (!writes.IsEmpty || !backlog.IsEmpty || replay.IsActive || snapshots.AwaitsRetry || dueTime.IsLingering)
        {
            return TimeSpan.Zero;
        }

        if (core.Role != RaftRole.Leader)
        {
            return core.ReadLease.IsWanted ? TimeSpan.Zero : MaxDuration;
        }

        var untilSleep = conditions.StaysAwake ? MaxDuration : options.HibernateAfter - (clock.Now - sleep.LastUsed);
        return HasLeaderDuties || MustHandOver ? TimeSpan.Zero : Min(Min(untilSleep, FindTimeUntilDue()), MaxDuration);
    }

    /// <inheritdoc cref="RaftCore.Unpark"/>
    public void Unpark(MonotonicTime now, HeartbeatProxy proxy)
    {
        // The turn may flush without another input, and the core refuses an earlier time.
        clock.Set(new ReplicaTime(now, clock.Wall));
        core.Unpark(now, proxy);
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    // Parking ends only at a heartbeat, so it must end an election timeout before a record expires. A bucket with locks, leases or outbox messages is always
    // due. If the wall clock is set forward, the driver wakes the bucket as it would a sleeping one.
    private TimeSpan FindTimeUntilDue() =>
        dueTime.WakeAt is { } due ? due - clock.ReadBucketTime() - (options.Raft.TickInterval * options.Raft.ElectionTimeoutTicks) : MaxDuration;
}
