using OrleansStore.Buckets.Commands;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>Hibernation, and work that is due at a certain time.</content>
public sealed partial class BucketReplica
{
    // The rate of the bucket's time while it is ahead of the wall clock. It is below the rate of any real clock, so clock drift cannot increase the lead.
    private const double RateWhileAhead = 0.9;

    // The maximum delay of an expiry that is acceptable while the bucket sleeps.
    private static readonly TimeSpan MaxLeadAsleep = TimeSpan.FromSeconds(1);

    private WallTime? _storedDueTime;
    private bool _isAdvancingTime;

    // A time that the bucket has reached, and when it was seen.
    private (WallTime Time, MonotonicTime At) _ahead;

    /// <summary>
    /// The time at which the bucket must be woken to process expiries, or null for never. It becomes durable with the writes of the last flush.
    /// </summary>
    /// <remarks>Always null for a replica that is not a voter. It could not do the due work, and would be woken again as soon as it slept.</remarks>
    public WallTime? WakeAt => !_core.Config.IsVoter(_core.Id) ? null : IsCatchingUp ? _storedDueTime : IsAlwaysDue ? AlwaysDue : _state.NextDueTime;

    /// <summary>Wakes a replica because something is due: it campaigns if no leader is known.</summary>
    /// <param name="time">The time.</param>
    public void Wake(ReplicaTime time)
    {
        Observe(time);
        _lastUsed = time.Now;
        var isLeaderless = _core.Leader == ReplicaId.None || _core.Hibernation == HibernationPhase.Asleep;

        // Also cancel a hibernation handshake that is in progress. It began earlier, and the group would sleep through the due work.
        _core.Wake(time.Now);
        if (CampaignsFirst && isLeaderless)
        {
            CampaignUnlessUnderWay();
        }
    }

    /// <summary>
    /// Starts a campaign unless one is running. A new campaign would discard the votes in flight, so requests that arrive faster than votes would keep the
    /// group without a leader.
    /// </summary>
    private void CampaignUnlessUnderWay()
    {
        if (_core.Role == RaftRole.Follower)
        {
            _core.Campaign(_time.Now);
        }
    }

    /// <summary>
    /// Returns the timestamp for a new command, which is normally the wall clock. If an earlier leader with a wrong clock left the bucket ahead of it, the
    /// bucket's time advances slightly slower until the wall clock catches up. Pausing it instead would stop all expiry and cleanup.
    /// </summary>
    private WallTime ReadBucketTime()
    {
        var passed = _ahead.Time + ((_time.Now - _ahead.At) * RateWhileAhead);
        if (_state.AppliedTime > passed)
        {
            _ahead = (_state.AppliedTime, _time.Now);
            passed = _state.AppliedTime;
        }

        return passed > _time.Wall ? passed : _time.Wall;
    }

    // Buckets are woken by the wall clock, which this bucket is ahead of. An expiry is on time only if it is due after the wall clock has caught up.
    private bool WouldWakeLate =>
        _state.NextDueTime is { } due && ReadBucketTime() - _time.Wall is var lead && lead > MaxLeadAsleep && (due - _time.Wall) * (1 - RateWhileAhead) < lead;

    private void AdvanceTimeIfDue()
    {
        WriteLeaseEnds(isBeforeSleep: false);
        WriteLockCheckpoints();
        if (_core.Role == RaftRole.Leader && !_isAdvancingTime && EndLocks() is { } end)
        {
            _isAdvancingTime = true;
            _unproposed.Add((new PendingProposal(0, null, Term.None), CommandCodec.Encode(end)));
        }
        else if (_core.Role == RaftRole.Leader && !_isAdvancingTime && _state.NextDueTime is { } due && due <= ReadBucketTime())
        {
            _isAdvancingTime = true;
            _unproposed.Add((new PendingProposal(0, null, Term.None), CommandCodec.Encode(new AdvanceTimeCommand(ReadBucketTime()))));
        }
        else if (_core.Role != RaftRole.Leader)
        {
            _isAdvancingTime = false;
        }
    }

    private void HibernateIfIdle()
    {
        if (_state.NeedsLeader && _time.Now - _lastUsed >= _options.HibernateAfter && _state is { LockCount: 0, ErrandCount: 0 })
        {
            WriteLeaseEnds(isBeforeSleep: true);
        }

        if (_core.Hibernation != HibernationPhase.Awake || PendingRequests > 0 || _isTakingSnapshot || _time.Now - _lastUsed < _options.HibernateAfter
            || _state.NeedsLeader)
        {
            return;
        }

        if (_core.Role != RaftRole.Leader)
        {
            _core.TryDoze(_time.Now);
        }
        else if (!IsChangingMembers && !_state.IsHollow && !WouldWakeLate && !_core.TryHibernate(_time.Now, Unreachable))
        {
            // A member is lagging. Check again later instead of on every tick.
            _lastUsed = _time.Now + (_options.HibernateAfter * -0.9);
        }
    }

    private void StoreDueTimeIfChanged()
    {
        if (WakeAt != _storedDueTime)
        {
            _storedDueTime = WakeAt;
            Emit(null, new ReplicaWrite(0, null, null, default, null, new DueTimeChange(_storedDueTime)));
        }
    }

    /// <summary>
    /// Stores the commit index before the replica leaves memory, so that the next activation knows it. Also stores it after a membership change: a replica that
    /// reverted to the old members after a crash could need the vote of a replica whose data is gone.
    /// </summary>
    private void StoreCommitIfNeeded()
    {
        if ((_core.Hibernation == HibernationPhase.Asleep || _hasNewConfig) && _unwrittenHardState is { } hardState)
        {
            _unwrittenHardState = null;
            Emit(null, new ReplicaWrite(0, hardState, null, default, null, null));
        }

        _hasNewConfig = false;
    }
}
