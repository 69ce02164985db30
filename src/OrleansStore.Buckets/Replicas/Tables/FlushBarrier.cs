using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Tables;

/// <summary>Makes the apply wait for flushes. A small entry can load much from tables, so the size of a batch does not bound its memory.</summary>
/// <remarks>
/// A replica that cannot flush goes on up to a ceiling, because it may have to apply a split, or the deletes that free the disk. There, a follower stops
/// applying. A leader stops proposing instead, because it must apply its log to serve reads and to move the bucket.
/// <para>A start or a new leader applies all committed entries regardless. <c>BoundedMemoryTests</c> has a row for each command and query.</para>
/// </remarks>
internal sealed class FlushBarrier(RaftCore core, AppliedState applied, ReplicaConditions conditions, SnapshotKeeper snapshots)
{
    private const ulong EntriesPerStep = 8;

    // The limit on the changes of one bucket, as a share of the limit on ranges, and while the silo exceeds its budget.
    private const int RangeDivisor = 4;
    private const long OverrunBytes = 64 * 1024;

    // The ceiling, as a multiple of the limit on ranges. A follower that has stopped also stops acknowledging, so it needs more room to let its bucket move.
    private const double CeilingFactor = 4.0 / 3;
    private const double MovingCeilingFactor = 5.0 / 3;

    // The entries up to here never wait. A new activation must not show an older state than the last one.
    private readonly LogIndex _recovered = core.CommitIndex;

    public bool IsWaiting { get; private set; }

    /// <summary>Whether the changes have reached the ceiling, so that a leader must propose no more.</summary>
    public bool IsFull => Exceeds(CeilingFactor);

    /// <summary>Whether the last flush has failed because the disk is full.</summary>
    public bool LacksSpace => snapshots.AwaitsRetry && !conditions.HadSaveError;

    /// <summary>Requests a flush if one is needed, and returns the last entry that may be applied now; null for no limit.</summary>
    public LogIndex? Advance()
    {
        IsWaiting = false;
        if (applied.State is not { HasTables: true, Tables: var tables })
        {
            return null;
        }

        tables.IsOverrun = conditions.IsBudgetExceeded();
        var isDue = IsFull || (tables.FlushableBytes > (tables.IsOverrun ? OverrunBytes : conditions.MaxRangeBytes / RangeDivisor)
            && snapshots is { IsPaused: false, AwaitsRetry: false });
        if (isDue && applied.Index >= _recovered)
        {
            IsWaiting = !snapshots.AwaitsRetry || (core.Role != RaftRole.Leader && Exceeds(conditions.IsMoving ? MovingCeilingFactor : CeilingFactor));
            if (!snapshots.IsTaking)
            {
                snapshots.RequestTables();
            }
        }

        return applied.Index + (IsWaiting ? 0 : tables.IsOverrun ? 1 : EntriesPerStep);
    }

    private bool Exceeds(double factor) => applied.State is { HasTables: true, Tables.FlushableBytes: > OverrunBytes and var bytes }
        && Math.Max(bytes, conditions.ReadSiloChangeBytes()) > factor * conditions.MaxRangeBytes;
}
