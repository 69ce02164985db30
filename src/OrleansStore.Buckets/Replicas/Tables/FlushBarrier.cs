using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;

namespace OrleansStore.Buckets.Replicas.Tables;

/// <summary>Makes the apply wait for flushes. A small entry can load much from tables, so the size of a batch does not bound its memory.</summary>
internal sealed class FlushBarrier(AppliedState applied, ReplicaConditions conditions, SnapshotKeeper snapshots)
{
    private const ulong EntriesPerStep = 8;

    // The limit on the changes of one bucket, as a share of the limit on ranges, and while the silo exceeds its budget.
    private const int RangeDivisor = 4;
    private const long OverrunBytes = 64 * 1024;

    public bool IsWaiting { get; private set; }

    /// <summary>Requests a flush if one is needed, and returns the last entry that may be applied now; null for no limit.</summary>
    /// <param name="urgent">The last entry that must not wait.</param>
    public LogIndex? Advance(LogIndex urgent)
    {
        IsWaiting = false;
        if (applied.State is not { HasTables: true, Tables: var tables })
        {
            return null;
        }

        // A bucket that cannot flush goes on. It may have to apply a split, or the deletes that free the disk.
        tables.IsOverrun = conditions.IsBudgetExceeded();
        IsWaiting = tables.FlushableBytes > (tables.IsOverrun ? OverrunBytes : conditions.MaxRangeBytes / RangeDivisor)
            && applied.Index >= urgent && snapshots is { IsPaused: false, AwaitsRetry: false };
        if (IsWaiting && !snapshots.IsTaking)
        {
            snapshots.RequestTables();
        }

        return applied.Index + (IsWaiting ? 0 : tables.IsOverrun ? 1 : EntriesPerStep);
    }
}
