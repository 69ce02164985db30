using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas;

/// <content>What a replica finds in its log when it comes into memory, and does not need yet.</content>
/// <remarks>Votes and acknowledgements rest on the log; only who leads, or is read from, needs the state. When many buckets come into memory at once, as after all datacenters have failed, the
/// leaders would otherwise wait for the state of followers that nobody asks for.</remarks>
public sealed partial class BucketReplica
{
    // A follower has all of it applied after so many ticks.
    private const int CatchUpTicks = 200;

    // Less than this is applied at once.
    private const long MinCatchUpBytes = 64 * 1024;

    // What was committed when the replica came into memory. Invariant: while less is applied, and this is not None, the state is that of an earlier time, and nothing is decided by it.
    private LogIndex _catchUpTo;
    private long _catchUpBytesPerTick;

    private bool IsCatchingUp => _catchUpTo != LogIndex.None;

    /// <summary>Puts off applying what the log holds.</summary>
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
                // Who the members are must be known before a vote is asked for, also where it is not stored yet that the change is committed.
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

    /// <summary>Has all applied that is committed if it is time for that: this replica leads or wants to, or all that was put off is done, or memory is short, for what is applied need not be kept twice.</summary>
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
