using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.LocalState;

/// <summary>Defers applying the log that a replica recovers on activation until the state is needed.</summary>
/// <remarks>
/// Votes and acknowledgements depend only on the log. A replica needs the state only to lead or to serve reads. When many buckets activate at once, as after an
/// outage of all datacenters, leaders would otherwise wait while followers build state that no request needs.
/// </remarks>
internal sealed class DeferredReplay(RaftCore core, AppliedState applied, ReplicaConditions conditions)
{
    // A follower spreads the deferred entries over this many ticks.
    private const int ReplayTicks = 200;

    // A smaller backlog is applied immediately.
    private const long MinDeferredBytes = 64 * 1024;

    // The commit index at activation. Invariant: while this is not None and the applied index is below it, the state is stale and no decision is based on it.
    private LogIndex _target;
    private long _bytesPerTick;
    private long? _allowanceBytes;

    public bool IsActive => _target != LogIndex.None;

    /// <summary>The last deferred entry; <see cref="LogIndex.None"/> if nothing is deferred.</summary>
    public LogIndex Target => _target;

    /// <summary>Whether the next flush must call <see cref="TakeAllowance"/>.</summary>
    public bool HasNewAllowance => _allowanceBytes is not null;

    /// <summary>Returns the bytes of entries that may be applied from now on, or null if the last allowance still counts.</summary>
    public long? TakeAllowance()
    {
        (var allowance, _allowanceBytes) = (_allowanceBytes, null);
        return allowance;
    }

    /// <summary>Defers the recovered log, unless it is short or changes the membership.</summary>
    public void Begin(RaftStartState start)
    {
        var bytes = 0L;
        foreach (ref readonly var entry in start.Entries.Span)
        {
            if (entry.Index <= start.Applied)
            {
                continue;
            }

            if (entry.Type == EntryType.ConfigChange)
            {
                // The membership must be current before the replica campaigns, even if storage does not yet record that the change is committed.
                return;
            }

            bytes += entry.Index <= start.HardState.Commit ? entry.SizeBytes : 0;
        }

        if (bytes >= MinDeferredBytes)
        {
            _target = start.HardState.Commit;
            _bytesPerTick = (bytes / ReplayTicks) + 1;
            _allowanceBytes = 0;
        }
    }

    /// <summary>Lets the next flush apply another share of the backlog.</summary>
    public void Tick()
    {
        if (IsActive)
        {
            _allowanceBytes = _bytesPerTick;
        }
    }

    /// <summary>
    /// Stops deferring if the backlog is applied, the replica leads or is about to campaign, the bucket has moved away, or memory is short. Applying saves
    /// memory, because applied entries need not be kept in the log as well.
    /// </summary>
    public void EndIfDue()
    {
        if (IsActive && (applied.Index >= _target || core.Role != RaftRole.Follower || conditions.CampaignsFirst || conditions.IsMemoryShort
            || applied.Index <= conditions.LeftUpTo))
        {
            End();
        }
    }

    /// <summary>Lets the next flush apply all committed entries.</summary>
    public void End()
    {
        _target = LogIndex.None;
        _allowanceBytes = long.MaxValue;
    }
}
