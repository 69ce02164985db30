using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Diagnostics;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Replicas.Splits;

/// <summary>Takes a replica through the <see cref="SplitStage"/>s, and orders the driver's work for each.</summary>
/// <remarks>
/// The preparation only saves time. A replica that meets the split unprepared does the same work then, with the same result.
/// <code>
///   None --Prepare--> Flushing --> Preparing --Complete--> Prepared
///   any of these --the split is due--> Dividing --Complete--> Divided --Apply--> None
///   any stage --an order fails, the state is replaced, or the leader stops asking--> None
/// </code>
/// </remarks>
internal sealed class ReplicaSplit(
    RaftCore core, AppliedState applied, ReplicaClock clock, PendingSplit pending, SnapshotKeeper snapshots, ReplicaEffects effects)
{
    // A leader repeats its request while it still wants the split.
    private static readonly TimeSpan WantedFor = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private (HashRange Range, MonotonicTime Until) _wanted;
    private MonotonicTime _retryAt;
    private long? _maxUnflushedBytes;
    private bool _lackedSpace;

    // The last order, and the state that it divides. Invariant: both are set from the stage Preparing on.
    private (SplitOrder Order, BucketState Source)? _running;
    private BucketState? _half;

    public SplitStage Stage { get; private set; }

    /// <summary>Whether the log holds a split that is not applied, committed or not.</summary>
    public bool IsPending => pending.Exists;

    /// <summary>Whether the split is committed, and the last attempt to divide the state has found the disk too full.</summary>
    public bool LacksSpace => _lackedSpace && pending.IsDue;

    /// <summary>An upper estimate of the disk space that a prepared split needs after its commit; 0 in other stages.</summary>
    public long RemainingBytes => Stage == SplitStage.Prepared ? applied.State.Tables.FlushableBytes : 0;

    public bool IsActive => Stage != SplitStage.None || IsPending;

    /// <summary>The last entry that may be applied. The split waits until the child is durable, so that no later state of the parent outlives it.</summary>
    public LogIndex? ApplyLimit => IsPending ? new LogIndex(pending.Index.Value - (Stage == SplitStage.Divided ? 0UL : 1)) : null;

    /// <summary>Starts the preparation, or keeps it for some more seconds.</summary>
    /// <param name="range">The hashes of the bucket before the split.</param>
    /// <param name="now">The time.</param>
    /// <param name="maxUnflushedBytes">It begins with a flush if the changes in memory exceed this. Null if the storage has no tables.</param>
    public void Prepare(HashRange range, MonotonicTime now, long? maxUnflushedBytes)
    {
        if (applied.State.IsHollow || applied.State.Range.Splits == range.Splits)
        {
            _wanted = (range, now + WantedFor);
            if (Stage == SplitStage.None && now >= _retryAt)
            {
                (Stage, _maxUnflushedBytes) = (SplitStage.Flushing, maxUnflushedBytes);
            }
        }
    }

    /// <summary>Makes the transitions that follow from the log, the state and the time.</summary>
    public void Advance()
    {
        pending.Advance();

        // The child cannot be loaded during a preparation, so that must also end if the split is never committed.
        var isCommitted = IsPending && pending.Index <= core.CommitIndex;
        if (Stage != SplitStage.None && ((_running is { } running && running.Source != applied.State) || (!isCommitted && clock.Now >= _wanted.Until)))
        {
            Reset();
        }

        if (pending.IsDue && Stage < SplitStage.Dividing && clock.Now >= _retryAt)
        {
            var (range, position) = (pending.Range!.Value, new SnapshotMetadata(pending.Index, core.TermAt(pending.Index)!.Value, core.Config));
            Order(range, new SplitCommit(new StateSplit(applied.State, range), position, CreatesChild: !applied.State.IsHollow || applied.IsWitness));
        }
        else if (Stage == SplitStage.Flushing && !snapshots.IsTaking && !snapshots.WantsTables)
        {
            FlushOrPrepare();
        }
    }

    /// <summary>Lets a replica flush that has prepared or is preparing. The split still happens, but then divides the new tables.</summary>
    public void AllowFlushes() => snapshots.IsPaused &= Stage >= SplitStage.Dividing;

    /// <summary>Takes the result of an order. It is discarded if the replica has moved on.</summary>
    /// <param name="order">The order.</param>
    /// <param name="hasSucceeded">False if the work has failed, for example for lack of space. It is ordered again after a delay.</param>
    /// <param name="half">The parent's half after a commit; otherwise null.</param>
    /// <param name="lacksSpace">Whether a full disk was the reason for a failure.</param>
    public void Complete(SplitOrder order, bool hasSucceeded, BucketState? half, bool lacksSpace = false)
    {
        if (!ReferenceEquals(order, _running?.Order))
        {
            half?.Tables.Release();
        }
        else if (hasSucceeded)
        {
            (Stage, _half, _lackedSpace) = (half is null ? SplitStage.Prepared : SplitStage.Divided, half, false);
        }
        else
        {
            Reset();
            (_retryAt, _lackedSpace) = (clock.Now + RetryDelay, lacksSpace);
        }
    }

    /// <summary>Replaces the state with the parent's half.</summary>
    public void Apply()
    {
        Invariant.Check(_half is not null && _running?.Source == applied.State, "a split is applied only with its result");
        applied.KeepHalf(_half);
        _half = null;
        Reset();
    }

    /// <summary>Returns to <see cref="SplitStage.None"/>, and releases all pins.</summary>
    public void Reset()
    {
        _half?.Tables.Release();
        effects.Split?.Tables?.Dispose();
        (Stage, _running, _half, effects.Split, snapshots.IsPaused) = (SplitStage.None, null, null, null, false);
    }

    // A busy bucket always has new changes, so it flushes only once.
    private void FlushOrPrepare()
    {
        if (applied.State.FeatureLevel >= FeatureLevels.Tables && applied.State.Tables.FlushableBytes > _maxUnflushedBytes)
        {
            _maxUnflushedBytes = null;
            snapshots.RequestTables();
        }
        else
        {
            Order(_wanted.Range, commit: null);
        }
    }

    private void Order(HashRange range, SplitCommit? commit)
    {
        Reset();
        var state = applied.State;
        effects.Split = new SplitOrder(range, state.Tables.Pin(), state.Tables.Totals, HistoryShare.Of(state, range), commit)
        {
            FeatureLevel = state.FeatureLevel,
        };
        (Stage, _running, snapshots.IsPaused) = (commit is null ? SplitStage.Preparing : SplitStage.Dividing, (effects.Split, state), true);
    }
}
