using OrleansStore.Buckets.Commands;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>Going to sleep, and what must happen at a time.</content>
public sealed partial class BucketReplica
{
    // Slower than any clock may be against another: so the lead does not grow by that.
    private const double RateWhileAhead = 0.9;

    // How much later than it should a record may expire.
    private static readonly TimeSpan MaxLeadAsleep = TimeSpan.FromSeconds(1);

    private WallTime? _storedDueTime;
    private bool _isAdvancingTime;

    // A time that the bucket has reached, and when it was seen.
    private (WallTime Time, MonotonicTime At) _ahead;

    /// <summary>When the bucket wants to be woken, so that something ends in time; null for never. Durable with the writes of the last flush.</summary>
    /// <remarks>Never where this replica has no vote: it could do nothing about it, and would be woken again as soon as it sleeps.</remarks>
    public WallTime? WakeAt => !_core.Config.IsVoter(_core.Id) ? null : IsCatchingUp ? _storedDueTime : IsAlwaysDue ? AlwaysDue : _state.NextDueTime;

    /// <summary>Wakes a replica because something is due: it campaigns if no leader is known.</summary>
    /// <param name="time">The time.</param>
    public void Wake(ReplicaTime time)
    {
        Observe(time);
        _lastUsed = time.Now;
        var isLeaderless = _core.Leader == ReplicaId.None || _core.Hibernation == HibernationPhase.Asleep;

        // Also where the handshake to fall asleep is under way: it began before, and the group would sleep on what is due.
        _core.Wake(time.Now);
        if (CampaignsFirst && isLeaderless)
        {
            CampaignUnlessUnderWay();
        }
    }

    /// <summary>Has the replica campaign, unless it does already: another campaign would throw away the votes that are on their way, and requests that arrive faster than votes would keep the group without a leader.</summary>
    private void CampaignUnlessUnderWay()
    {
        if (_core.Role == RaftRole.Follower)
        {
            _core.Campaign(_time.Now);
        }
    }

    /// <summary>The time that a command of this leader is stamped with: the wall clock's. Where the bucket is ahead of that, because whoever led it had a wrong clock, its time goes on from where it is, a little slower until the
    /// wall clock has caught up: if it stood still until then, nothing would expire or be forgotten.</summary>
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

    // Buckets are woken by the wall clock, which this one is ahead of. What is due only after the wall clock has caught up is in time.
    private bool WouldWakeLate => _state.NextDueTime is { } due && ReadBucketTime() - _time.Wall is var lead && lead > MaxLeadAsleep && (due - _time.Wall) * (1 - RateWhileAhead) < lead;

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

        if (_core.Hibernation != HibernationPhase.Awake || PendingRequests > 0 || _isTakingSnapshot || _time.Now - _lastUsed < _options.HibernateAfter || _state.NeedsLeader)
        {
            return;
        }

        if (_core.Role != RaftRole.Leader)
        {
            _core.TryDoze(_time.Now);
        }
        else if (!IsChangingMembers && !_state.IsHollow && !WouldWakeLate && !_core.TryHibernate(_time.Now, Unreachable))
        {
            // Somebody lags behind: look again later, not with every tick.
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

    /// <summary>Stores the commit index before the replica leaves memory, so that the next activation knows what is committed; and when the members have changed: one that went back to the old ones
    /// after a crash could need the vote of a replica whose data are gone.</summary>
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
