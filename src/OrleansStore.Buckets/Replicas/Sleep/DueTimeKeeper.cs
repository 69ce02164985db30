using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Sleep;

/// <summary>Determines when a sleeping or unloaded bucket must be woken, and keeps that time up to date in storage.</summary>
internal sealed class DueTimeKeeper(RaftCore core, AppliedState applied, ReplicaClock clock, DeferredReplay replay, WriteQueue writes, WallTime? stored)
{
    // A bucket with locks, leases, outbox messages or blocks of files is always due, because only an awake leader can look after them.
    private static readonly WallTime Always = new(1);

    // It stays so for this long afterwards, so that locks that come and go quickly do not change the stored due time each time.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

    private WallTime? _stored = stored;
    private MonotonicTime? _neededLeaderAt;

    /// <inheritdoc cref="BucketReplica.WakeAt"/>
    public WallTime? WakeAt => !core.Config.IsVoter(core.Id) ? null : replay.IsActive ? _stored : IsAlwaysDue ? Always : NextDueTime;

    /// <summary>Whether the bucket is stored as always due although it no longer needs a leader, so that a later flush must store another time.</summary>
    public bool IsLingering => _stored == Always && !applied.State.NeedsLeader;

    /// <summary>Whether that flush is due. A sole voter sends no heartbeats, so nothing else may cause one.</summary>
    public bool HasLingered => IsLingering && WakeAt != _stored;

    private WallTime? NextDueTime => (applied.State.NextDueTime, applied.State.SessionSweepTime) switch
    {
        ({ } expiry, { } sweep) => expiry < sweep ? expiry : sweep,
        var (expiry, sweep) => expiry ?? sweep,
    };

    // The lingering ends when the replica sleeps. Otherwise it would be woken at once, replay the old locks in its log, and never stay asleep.
    private bool IsAlwaysDue =>
        applied.State.NeedsLeader || (core.Hibernation != HibernationPhase.Asleep && _neededLeaderAt is { } at && clock.Now - at < Linger);

    public void OnCommandApplied()
    {
        // Skip this while replaying an old log. Locks that ended long ago would otherwise wake the bucket again and again.
        if (applied.State.NeedsLeader && (clock.Wall - applied.State.AppliedTime).Duration() < Linger)
        {
            _neededLeaderAt = clock.Now;
        }
    }

    public void StoreIfChanged()
    {
        if (WakeAt != _stored)
        {
            _stored = WakeAt;
            writes.StoreDueTime(_stored);
        }
    }
}
