using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>Defers applying the log that a replica recovers on activation until the state is needed.</content>
/// <remarks>
/// Votes and acknowledgements depend only on the log. A replica needs the state only to lead or to serve reads. When many buckets activate at once, as after an
/// outage of all datacenters, leaders would otherwise wait while followers build state that no request needs.
/// </remarks>
public sealed partial class BucketReplica
{
    // A follower spreads the deferred entries over this many ticks.
    private const int CatchUpTicks = 200;

    // A smaller backlog is applied immediately.
    private const long MinCatchUpBytes = 64 * 1024;

    // The commit index at activation. Invariant: while this is not None and the applied index is below it, the state is stale and no decision is based on it.
    private LogIndex _catchUpTo;
    private long _catchUpBytesPerTick;

    private bool IsCatchingUp => _catchUpTo != LogIndex.None;

    /// <summary>Applies all entries that are known to be committed, including the deferred ones.</summary>
    internal void ApplyCommitted()
    {
        EndCatchUp();
        Flush();
    }

    /// <summary>Defers applying the recovered log.</summary>
    private void BeginCatchUp(RaftStartState start)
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

        if (bytes >= MinCatchUpBytes)
        {
            _catchUpTo = start.HardState.Commit;
            _catchUpBytesPerTick = (bytes / CatchUpTicks) + 1;
            _core.ApplyAllowanceBytes = 0;
        }
    }

    private void ContinueCatchUp()
    {
        if (IsCatchingUp)
        {
            _core.ApplyAllowanceBytes = _catchUpBytesPerTick;
        }
    }

    /// <summary>
    /// Stops deferring if the backlog is applied, the replica leads or is about to campaign, the bucket has moved away, or memory is short. Applying saves
    /// memory, because applied entries need not be kept in the log as well.
    /// </summary>
    private void EndCatchUpIfDue()
    {
        if (IsCatchingUp && (_applied >= _catchUpTo || _core.Role != RaftRole.Follower || CampaignsFirst || IsMemoryShort || _applied <= LeftUpTo))
        {
            EndCatchUp();
        }
    }

    private void EndCatchUp()
    {
        _catchUpTo = LogIndex.None;
        _core.ApplyAllowanceBytes = long.MaxValue;
    }
}
