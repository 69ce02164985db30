using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Log;
using OrleansStore.Consensus.Replication;

namespace OrleansStore.Buckets.Replicas.Log;

/// <summary>The entries that have left memory, and that storage keeps so that a lagging member needs no snapshot.</summary>
/// <remarks>
/// <code>
///  dropped | retained       | needed for a restart | also in memory |
///  --------+----------------+----------------------+----------------+
///     StoredPrev         snapshot              FirstIndex       LastIndex
/// </code>
/// </remarks>
internal sealed class RetainedLog(
    RaftCore core, AppliedState applied, ReplicaClock clock, ReplicaConditions conditions, WriteQueue writes, BucketReplicaOptions options, LogIndex snapshot)
{
    /// <summary>The log that a replica retains for each slot while it waits for its records. A witness has no such limit.</summary>
    private const long MaxLogOnlyBytes = 16 * 1024 * 1024;

    /// <summary>The same limit when space is short.</summary>
    private const long MinLogOnlyBytes = 1024 * 1024;

    // A small bucket retains this many snapshot intervals. A large one retains its own size, because a snapshot is cheaper for a larger lag.
    private const int MinIntervals = 4;

    private readonly LaggingMembers _members = new(core, conditions);

    // The stretches in which entries left memory, oldest first: those that the snapshot covers, and the later ones. Storage drops whole stretches.
    private readonly Queue<Stretch> _covered = new();
    private readonly Queue<Stretch> _uncovered = new();
    private LogIndex _snapshot = snapshot;
    private long _coveredBytes;
    private bool _wasAsleep;

    /// <summary>Set by a driver that performs the reads. Until then, lagging members are served from memory.</summary>
    public bool IsEnabled { get; set; }

    /// <summary>The most bytes that the process can retain for this bucket.</summary>
    public long AllowedBytes { get; set; } = long.MaxValue;

    /// <summary>The bytes that are retained for lagging members; 0 if there is only the usual tail.</summary>
    public long Bytes => _coveredBytes > options.TrailingLogBytes ? _coveredBytes : 0;

    /// <inheritdoc cref="RaftCore.StoredAppends"/>
    public StoredAppendSender Reads => core.StoredAppends;

    /// <summary>Returns the most log that a log-only replica retains for a voter that lacks it.</summary>
    /// <remarks>A witness keeps all, because it may have one of only two copies. Once its disk is nearly exhausted, the leader refuses puts.</remarks>
    public long LogOnlyBytes(bool isShort) =>
        applied.IsWitness ? long.MaxValue : (isShort ? MinLogOnlyBytes : MaxLogOnlyBytes) * conditions.Share.LogOnlyFactor;

    /// <summary>Takes over the stored entries that were not loaded. Call this before the first input.</summary>
    /// <param name="start">The entry before the first stored one.</param>
    /// <param name="bytes">Their size.</param>
    public void Recover(EntryId start, long bytes)
    {
        (IsEnabled, writes.CompactedTo, core.StoredPrev) = (true, start, start);
        var last = core.FirstIndex.Previous;
        _uncovered.Enqueue(new Stretch(new EntryId(core.TermAt(last)!.Value, last), bytes));
    }

    /// <inheritdoc cref="RaftCore.CompleteStoredRead"/>
    public void CompleteRead(ReplicaTime time, in StoredRead read, Term? previousTerm, ReadOnlyMemory<Entry> entries)
    {
        clock.Set(time);
        core.CompleteStoredRead(time.Now, read, previousTerm, entries);
    }

    /// <summary>Drops the oldest entries from memory.</summary>
    public void Evict(ReadOnlySpan<Entry> oldest)
    {
        _uncovered.Enqueue(new Stretch(oldest[^1].Id, EntryBytes.WithOverhead(oldest)));
        core.Compact(oldest[^1].Index);
    }

    public void OnSnapshot(LogIndex index)
    {
        _snapshot = index;
        Update(mayRelease: core.Leader != ReplicaId.None);
    }

    public void AfterFlush()
    {
        // A follower may be the next leader of a member that has just returned. It waits for its next snapshot, or until the group falls asleep, which proves
        // that the reachable members have the whole log.
        var isAsleep = core.Hibernation == HibernationPhase.Asleep;
        Update(mayRelease: (core.Role == RaftRole.Leader && Bytes > 0) || (isAsleep && !_wasAsleep));
        _wasAsleep = isAsleep;
    }

    private void Update(bool mayRelease)
    {
        var start = writes.CompactedTo;
        while (_uncovered.TryPeek(out var next) && (next.Last.Index <= _snapshot || next.Last.Index <= start.Index))
        {
            _covered.Enqueue(_uncovered.Dequeue());
            _coveredBytes += next.Bytes;
        }

        var needed = mayRelease && IsEnabled ? _members.FindNeeded(start.Index) : LogIndex.None;
        while (_covered.TryPeek(out var oldest) && (oldest.Last.Index <= start.Index || (IsEnabled && _coveredBytes > LimitFor(oldest, needed))))
        {
            _coveredBytes -= _covered.Dequeue().Bytes;
            start = oldest.Last.Index > start.Index ? oldest.Last : start;
        }

        writes.Compact(start);
        core.StoredPrev = IsEnabled ? start : null;
    }

    private long LimitFor(Stretch oldest, LogIndex needed)
    {
        if (applied.State.IsHollow)
        {
            // Unless another replica leads, these entries may be the last copy of committed writes, and the log does not grow. After a restart, the oldest
            // stretch is the whole stored log, so it goes only when the later ones reach the limit.
            return oldest.Last.Index <= applied.State.Stateless.Held ? 0
                : applied.IsWitness || core.Leader == ReplicaId.None || core.Leader == core.Id ? long.MaxValue
                : conditions.IsSpaceShort ? LogOnlyBytes(isShort: true) : LogOnlyBytes(isShort: false) + oldest.Bytes;
        }

        var worthwhile = oldest.Last.Index > needed ? Math.Max(MinIntervals * options.MinSnapshotLogBytes, applied.State.RecordBytes) : 0;
        return conditions.IsSpaceShort ? 0 : Math.Max(options.TrailingLogBytes, Math.Min(worthwhile, AllowedBytes));
    }

    private readonly record struct Stretch(EntryId Last, long Bytes);
}
