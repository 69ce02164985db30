using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Replicas.Log;

/// <summary>Decides when the replica takes a snapshot, and tracks the ones that it has taken and received (Raft section 7).</summary>
/// <remarks>
/// A snapshot is due when it would reclaim more bytes than the state has. Before the bucket sleeps, a quarter of that is enough, because the next request must
/// wait for the replay. A snapshot without tables also rewrites the history, so a busy replica waits for a log of a quarter of its history too.
/// <para>A bucket with tables flushes after a MiB of log for each of its slots, or earlier if room is scarce. That bounds the replay at a start.</para>
/// </remarks>
internal sealed class SnapshotKeeper(
    RaftCore core, AppliedState applied, ReplicaClock clock, ReplicaConditions conditions, LogCompactor compactor, ReplicaEffects effects,
    long minLogBytes, RaftSnapshot? loaded)
{
    /// <summary>The handle of a snapshot that the driver must take from the applied state as it sends it.</summary>
    public const ulong UnsavedHandle = ulong.MaxValue;

    // A sleeping replica keeps a log of at most its state size divided by this number. The request that wakes it waits for that log to be applied, and a
    // snapshot loads faster.
    private const int SleepingLogDivisor = 4;

    // A snapshot without tables rewrites the whole history, so it waits for a log of that size divided by this number. With the default history, that is the
    // minimum interval, which keeps a restart short.
    private const int HistoryLogDivisor = 4;

    // The changes take about twice the size of their log. Their flush must begin long before they reach the limit of the FlushBarrier.
    private const int FlushRangeDivisor = 32;

    // A long log, and the large table that follows it, must not take the room that a split needs on a small disk.
    private const int FlushSpaceDivisor = 256;

    // A state of this size moves to tables if its records and events have this mean size. Tables write a large value once, and each snapshot writes it again.
    private const long LargeStateBytes = 16 << 20;
    private const int LargeItemBytes = 768;

    // When disk space is short, the minimum snapshot interval is divided by this number.
    private const int ShortIntervalDivisor = 16;

    // The estimated size of a snapshot without its records and history.
    private const long OverheadBytes = 64 * 1024;

    // The delay before retrying a snapshot that failed, for example for lack of space.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    // The states of snapshots that the core was given and has not installed, by handle.
    private readonly Dictionary<ulong, BucketState> _received = [];
    private long _logBytesSinceSnapshot;

    // The record bytes of the newest snapshot, and the sizes that the one in progress covers.
    private long _latestRecordBytes = loaded is null ? 0 : applied.State.RecordBytes;
    private (long RecordBytes, long LogBytes) _ordered;
    private MonotonicTime _retryAt;

    // The history that the last ordered or loaded snapshot holds.
    private long _savedHistoryBytes = loaded is null ? 0 : applied.State.HistoryBytes;

    // Set if a snapshot is needed however short the log is, for example by a member that lacks entries. Cleared when a snapshot completes or fails.
    private bool _isWanted;

    // Set if the next snapshot must free memory. Cleared when it is ordered.
    private bool _wantsTables;

    /// <summary>The newest durable snapshot, or null if there is none.</summary>
    public RaftSnapshot? Latest { get; private set; } = loaded;

    /// <inheritdoc cref="BucketReplica.DamagedSnapshot"/>
    public LogIndex Damaged { get; set; }

    /// <summary>Whether the driver is saving a snapshot.</summary>
    public bool IsTaking { get; private set; }

    /// <summary>Whether flushes wait, because the driver is dividing the present tables for a split.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Whether a snapshot with tables was requested and has not been ordered.</summary>
    public bool WantsTables => _wantsTables;

    /// <summary>Whether a received snapshot waits to be installed.</summary>
    public bool IsReceiving => _received.Count > 0;

    /// <summary>Whether a snapshot is wanted and has not been ordered.</summary>
    public bool IsOrderDue => _isWanted && !IsTaking;

    /// <summary>Whether a snapshot has failed recently, so that a later flush must order it again.</summary>
    public bool AwaitsRetry => clock.Now < _retryAt;

    /// <summary>The position that a snapshot of the applied state would have.</summary>
    public SnapshotMetadata Position => new(applied.Index, applied.Term, core.Config);

    private LogIndex LatestIndex => Latest?.Metadata.Index ?? LogIndex.None;

    // Small flushes would make the chain of tables long, and each of its tiers rewrites the records and the history once more.
    private long FlushLogBytes => Math.Min(
        minLogBytes * conditions.Share.FlushFactor, Math.Min(conditions.MaxRangeBytes / FlushRangeDivisor, conditions.ReadFreeBytes() / FlushSpaceDivisor));

    // A log-only snapshot taken at any other point could replace the full one that a leader sends.
    private bool MayTake => !applied.State.IsHollow || applied.IsWitness || applied.VacatedAt == applied.Index;

    public void CountApplied(long bytes)
    {
        _logBytesSinceSnapshot += bytes;
        compactor.CountApplied(bytes);
    }

    /// <summary>Counts the entries after the snapshot that the driver has applied before the start.</summary>
    public void CountReplayed(ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly var entry in entries)
        {
            CountApplied(entry.Index > LatestIndex && entry.Index <= applied.Index ? entry.SizeBytes : 0);
        }
    }

    /// <summary>As <see cref="Request"/>, for a snapshot with tables. It is taken even if the newest snapshot covers the whole log.</summary>
    public void RequestTables() => _wantsTables = true;

    /// <summary>Makes a snapshot due that follows any running one.</summary>
    public void RequestAfterSplit() => _logBytesSinceSnapshot = Math.Max(minLogBytes, applied.State.RecordBytes);

    /// <summary>Has a flush order a snapshot as soon as it can, however short the log is.</summary>
    public void Request() => _isWanted = true;

    /// <summary>As <see cref="Request"/>, for a state that has dropped its records. An earlier lack of space does not delay this snapshot.</summary>
    public void RequestLogOnly() => (_isWanted, _retryAt) = (true, default);

    /// <summary>As <see cref="Request"/>, if an index is applied and the newest snapshot does not cover it.</summary>
    public void RequestCovering(LogIndex index) => _isWanted |= MayTake && index <= applied.Index && index > LatestIndex;

    /// <summary>Returns a snapshot that reaches an index and from which a member can continue with the log. If there is none, one is requested.</summary>
    public RaftSnapshot? FindSendable(LogIndex minIndex)
    {
        if (applied.State.IsHollow)
        {
            return null;
        }

        if (Latest is { } latest && LatestIndex != Damaged && LatestIndex >= core.CatchUpIndex && LatestIndex >= minIndex)
        {
            return latest;
        }

        // A bucket must be able to leave a full disk, so the driver sends the applied state without saving it.
        if ((conditions.IsSpaceShort || AwaitsRetry) && conditions.SendsUnsavedState && applied.Index >= core.CatchUpIndex && applied.Index >= minIndex)
        {
            return new RaftSnapshot(Position, UnsavedHandle);
        }

        Request();
        return null;
    }

    /// <summary>Orders a snapshot if one is due, and trims the log in memory.</summary>
    public void AfterFlush()
    {
        OrderIfDue();

        // Keep the entries after the snapshot that a member is waiting for. Otherwise it would need another snapshot, and might never catch up.
        if (!_isWanted || core.CatchUpIndex == core.StoredPrev?.Index)
        {
            compactor.TrimMemory();
        }
    }

    /// <summary>Compacts the log again under the newest snapshot, because less of it is needed now.</summary>
    public void CompactAgain()
    {
        if (Latest is { } latest)
        {
            compactor.CompactUnder(latest);
        }
    }

    public void OnSaved(RaftSnapshot snapshot)
    {
        IsTaking = _isWanted = false;
        Invariant.Check(snapshot.Metadata.Index <= applied.Index, $"a snapshot at {snapshot.Metadata.Index} was not taken here: applied {applied.Index}");
        if (snapshot.Metadata.Index <= LatestIndex)
        {
            // A snapshot of the leader has overtaken it.
            return;
        }

        Latest = snapshot;
        _latestRecordBytes = _ordered.RecordBytes;
        compactor.CompactUnder(snapshot);
    }

    public void OnSaveFailed()
    {
        IsTaking = _isWanted = false;
        _logBytesSinceSnapshot += _ordered.LogBytes;
        _retryAt = clock.Now + RetryDelay;
    }

    /// <summary>Keeps the state of a leader's snapshot until it is installed or discarded.</summary>
    public void AddReceived(RaftSnapshot snapshot, BucketState state)
    {
        DiscardReceived(snapshot);
        _received[snapshot.Handle] = state;
    }

    public void DiscardReceived(RaftSnapshot snapshot)
    {
        if (_received.Remove(snapshot.Handle, out var state))
        {
            state.Tables.Release();
        }
    }

    /// <summary>Releases the tables of the received snapshots, because the replica is dropped.</summary>
    public void ReleaseReceived()
    {
        foreach (var (_, state) in _received)
        {
            state.Tables.Release();
        }
    }

    /// <summary>Replaces the applied state with that of a received snapshot.</summary>
    public void Install(RaftSnapshot snapshot)
    {
        var isReceived = _received.Remove(snapshot.Handle, out var state);
        Invariant.Check(isReceived && state is not null, $"snapshot {snapshot.Metadata.LastEntry} has no state");
        Invariant.Check(!state.IsHollow, $"snapshot {snapshot.Metadata.LastEntry} of a leader has no records");
        applied.Install(state, snapshot.Metadata);
        Latest = snapshot;
        (_logBytesSinceSnapshot, _latestRecordBytes, _ordered, _isWanted) = (0, state.RecordBytes, default, false);
    }

    private bool HasManyLargeValues(BucketState state) =>
        conditions.CanStoreTables && state.FeatureLevel >= FeatureLevels.SeparatedValues
        && state.RecordBytes + state.HistoryBytes >= Math.Max(LargeStateBytes, LargeItemBytes * ((long)state.Records.Count + state.HistoryCount));

    private void OrderIfDue()
    {
        _wantsTables &= !applied.State.IsHollow;

        // A replica that has missed its own removal may have applied nothing since the snapshot with its records.
        var changesForm = _wantsTables || (_isWanted && applied.VacatedAt == applied.Index);
        if (IsTaking || IsPaused || !MayTake || (applied.Index <= LatestIndex && !changesForm) || applied.Index != core.AppliedIndex)
        {
            return;
        }

        // A snapshot frees the log since the last snapshot, and the records deleted since. Without counting the latter, an emptied bucket would keep its old
        // snapshot.
        var state = applied.State;
        var gain = _logBytesSinceSnapshot + Math.Max(0, _latestRecordBytes - state.RecordBytes)
            + (conditions.IsSpaceShort ? Math.Max(0, _savedHistoryBytes - state.HistoryBytes) : 0);
        var minGain = conditions.IsSpaceShort ? minLogBytes / ShortIntervalDivisor : minLogBytes;

        // Snapshot early if memory is short, because the log uses memory. Also do so if a member is short of resources: it accepts no entries, so the leader
        // retains them until the next snapshot.
        var isDueEarly = conditions.IsSpaceShort || conditions.IsMemoryShort || core.Spared.Count > conditions.SparedWithRoom.Length
            || core.Hibernation == HibernationPhase.Asleep;
        var allowed = isDueEarly
            ? state.ResidentRecordBytes / SleepingLogDivisor
            : Math.Max(state.ResidentRecordBytes, state.HasTables ? 0 : state.HistoryBytes / HistoryLogDivisor);
        var isWorthwhile = state.Tables.IsFlushDue || (gain >= Math.Max(minGain, allowed) && (isDueEarly || !state.HasTables || gain >= FlushLogBytes));
        if (!(_isWanted || _wantsTables || isWorthwhile) || AwaitsRetry)
        {
            return;
        }

        IsTaking = true;
        (_ordered, _savedHistoryBytes) = ((state.RecordBytes, _logBytesSinceSnapshot), state.HistoryBytes);
        _logBytesSinceSnapshot = 0;
        var flush = state.HasTables || _wantsTables || HasManyLargeValues(state) ? state.BeginFlush() : null;
        _wantsTables = false;
        effects.Snapshot = new SnapshotOrder(flush?.View ?? state.TakeView(), Position)
        {
            Flush = flush,
            Basis = state.Tables.Pin(),

            // A log-only snapshot is tiny, and frees the records of a bucket that has left. It must not wait for space.
            ExpectedBytes = state.IsHollow ? 0 : state.RecordBytes + (flush is null ? state.HistoryBytes : -flush.View.Totals.Records.Bytes) + OverheadBytes,
        };
    }
}
