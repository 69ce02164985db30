using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Log;

/// <summary>The in-memory log of one replica. Tracks which entries are durable, committed and applied, and any snapshot that is being installed.</summary>
/// <remarks>
/// <code>
///  compacted | durable        | being written | not handed out |
///  ----------+----------------+---------------+----------------+
///          Prev            Durable        HandedOut        LastIndex
/// </code>
/// Applied ≤ Applying ≤ Commit ≤ LastIndex. Commit and Durable are independent: a follower may learn that an entry is committed, by a majority
/// that does not include it, before its own disk has it.
/// </remarks>
internal sealed partial class RaftLog
{
    private readonly EntryBuffer _entries = new();
    private readonly long _maxApplyingBytes;

    // Bytes handed out for applying and not yet applied.
    private long _applyingBytes;
    private bool _isApplyingPaused;
    private bool _isSnapshotHandedOut;

    // The stored entries up to this index are not read again, because a read of them has failed.
    private LogIndex _unreadable;

    /// <param name="prev">The entry before the first one, which is the compaction point of the log.</param>
    /// <param name="entries">The durable entries after it.</param>
    /// <param name="maxApplyingBytes">The limit on bytes that are handed out and not yet applied. At least one entry is always handed out.</param>
    public RaftLog(EntryId prev, ReadOnlySpan<Entry> entries, long maxApplyingBytes)
    {
        _maxApplyingBytes = maxApplyingBytes;
        Prev = prev;
        CheckConsecutive(prev, entries);
        _entries.Append(entries);
        FindConfigChange(entries);
        Durable = HandedOut = LastIndex;
        Commit = Applying = Applied = prev.Index;
    }

    /// <summary>The entry before the first one.</summary>
    public EntryId Prev { get; private set; }

    /// <summary>The entry before the first one that the driver can read from storage; null if it reads none.</summary>
    public EntryId? StoredPrev { get; set; }

    /// <summary>The lowest index after which a member can continue without a snapshot.</summary>
    public LogIndex CatchUpIndex => StoredPrev is { Index: var stored } ? Min(Prev.Index, stored > _unreadable ? stored : _unreadable) : Prev.Index;

    public LogIndex FirstIndex => Prev.Index.Next;

    public LogIndex LastIndex => Prev.Index + (ulong)_entries.Count;

    public EntryId LastEntry => _entries.Count == 0 ? Prev : _entries[_entries.Count - 1].Id;

    /// <summary>The last entry that is known to be locally durable.</summary>
    public LogIndex Durable { get; private set; }

    /// <summary>The last entry that was given to storage.</summary>
    public LogIndex HandedOut { get; private set; }

    // Invariant: never moves back (Raft, figure 3: state machine safety).
    public LogIndex Commit { get; private set; }

    /// <summary>The last entry that was given to the state machine.</summary>
    public LogIndex Applying { get; private set; }

    /// <summary>The last entry that the state machine has applied.</summary>
    public LogIndex Applied { get; private set; }

    /// <summary>
    /// The index of the last configuration change, committed or not; <see cref="LogIndex.None"/> if the log holds none. The entry may have been compacted after
    /// it was applied.
    /// </summary>
    public LogIndex LastConfigChange { get; private set; }

    /// <summary>
    /// The remaining bytes of committed entries that may be handed to the state machine; <see cref="long.MaxValue"/> for no limit. One entry may exceed the
    /// allowance.
    /// </summary>
    public long ApplyAllowanceBytes { get; set; } = long.MaxValue;

    /// <inheritdoc cref="RaftCore.ApplyLimit"/>
    public LogIndex? ApplyLimit { get; set; }

    /// <summary>A snapshot that replaces the log and is not durable yet; null if there is none.</summary>
    public RaftSnapshot? InstallingSnapshot { get; private set; }

    /// <summary>Returns the term of an entry in the log, or of the entry before the first one; null for any other index.</summary>
    public Term? TermAt(LogIndex index)
    {
        if (index == Prev.Index)
        {
            return Prev.Term;
        }

        return index > Prev.Index && index <= LastIndex ? At(index).Term : null;
    }

    public bool Contains(EntryId id) => TermAt(id.Index) == id.Term;

    /// <summary>Whether a voter with this log may grant its vote to a candidate with that last entry (Raft section 5.4.1).</summary>
    public bool IsUpToDate(EntryId candidate)
    {
        var last = LastEntry;
        return candidate.Term > last.Term || (candidate.Term == last.Term && candidate.Index >= last.Index);
    }

    /// <summary>
    /// Returns the index of the first of <paramref name="entries"/> that is missing from this log or has a different term in it; <see cref="LogIndex.None"/> if
    /// all match.
    /// </summary>
    public LogIndex FindConflict(ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly var entry in entries)
        {
            if (!Contains(entry.Id))
            {
                return entry.Index;
            }
        }

        return LogIndex.None;
    }

    /// <summary>
    /// Returns the last entry at or before <paramref name="index"/> whose term is at most <paramref name="term"/>. This is the last position at which two logs
    /// can match, so whole terms are skipped (the optimization at the end of Raft section 5.3). The returned term is null if it is unknown.
    /// </summary>
    public (LogIndex Index, Term? Term) FindConflictByTerm(LogIndex index, Term term)
    {
        if (TermAt(index) is not { } termAtIndex)
        {
            return (index, null);
        }

        if (termAtIndex <= term)
        {
            return (index, termAtIndex);
        }

        if (Prev.Term > term)
        {
            // Even the compacted prefix ends in a later term, and the terms of earlier entries are unknown.
            var before = new LogIndex(Math.Max(Prev.Index.Value, 1) - 1);
            return (before, before == LogIndex.None ? OrleansStore.Term.None : null);
        }

        // Terms never decrease along a log, so a binary search finds the boundary. Invariant: term at low ≤ term < term at high.
        var (low, high) = (Prev.Index, index);
        while (high - low > 1)
        {
            var middle = low + ((high - low) / 2);
            if (TermAt(middle) <= term)
            {
                low = middle;
            }
            else
            {
                high = middle;
            }
        }

        return (low, TermAt(low));
    }

    /// <summary>Appends entries from the leader if the log holds the preceding entry (Log Matching, Raft section 5.3).</summary>
    /// <param name="prev">The entry before <paramref name="entries"/> in the leader's log.</param>
    /// <param name="leaderCommit">The leader's commit index.</param>
    /// <param name="entries">Consecutive entries after <paramref name="prev"/>.</param>
    /// <param name="lastNew">The last index at which this log is now known to match the leader's.</param>
    public bool TryAppend(EntryId prev, LogIndex leaderCommit, ReadOnlySpan<Entry> entries, out LogIndex lastNew)
    {
        lastNew = LogIndex.None;
        if (!Contains(prev))
        {
            return false;
        }

        lastNew = prev.Index + (ulong)entries.Length;
        var conflict = FindConflict(entries);
        if (conflict != LogIndex.None)
        {
            Append(entries[(int)(conflict - prev.Index - 1)..]);
        }

        CommitTo(leaderCommit < lastNew ? leaderCommit : lastNew);
        return true;
    }

    /// <summary>Appends entries, replacing any existing entries at and after the first new index.</summary>
    public void Append(ReadOnlySpan<Entry> entries)
    {
        if (entries.IsEmpty)
        {
            return;
        }

        var before = entries[0].Index.Previous;
        Invariant.Check(before >= Commit, $"entry {entries[0].Index} would overwrite a committed one, commit={Commit}");
        Invariant.Check(before <= LastIndex, $"entry {entries[0].Index} would leave a gap after {LastIndex}");
        Invariant.Check(InstallingSnapshot is null || before >= InstallingSnapshot.Metadata.Index, "an entry below the snapshot that is being installed");
        if (before < LastIndex)
        {
            // Storage may already hold part of the old tail, so those indexes must be written again.
            _entries.Truncate((int)(before - Prev.Index));
            HandedOut = Min(HandedOut, before);
            Durable = Min(Durable, before);
            if (LastConfigChange > before)
            {
                LastConfigChange = LogIndex.None;
                FindConfigChange(_entries.Slice(0, _entries.Count).Span);
            }
        }

        CheckConsecutive(LastEntry, entries);
        _entries.Append(entries);
        FindConfigChange(entries);
    }

    /// <summary>Raises the commit index; a lower one is ignored.</summary>
    public void CommitTo(LogIndex index)
    {
        if (index > Commit)
        {
            Invariant.Check(index <= LastIndex, $"commit {index} beyond the last entry {LastIndex}: entries this replica acknowledged were lost");
            Commit = index;
        }
    }

    /// <summary>Commits up to an entry if that raises the commit index and the entry is of <paramref name="term"/>.</summary>
    public bool TryCommit(LogIndex index, Term term)
    {
        // Raft section 5.4.2, figure 8: an entry of an earlier term can be stored on a majority and still be overwritten. Only an entry of the leader's own
        // term is committed by counting replicas. Earlier entries are committed with it.
        if (index <= Commit || term == Term.None || TermAt(index) != term)
        {
            return false;
        }

        CommitTo(index);
        return true;
    }

    /// <summary>
    /// Drops the entries up to <paramref name="index"/>. Storage keeps them until a durable snapshot covers them (invariant "snapshot before truncation").
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The entry is already compacted or not yet applied.</exception>
    public void Compact(LogIndex index)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(index, Prev.Index);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(index, Applied);
        var prev = At(index).Id;
        _entries.DropFirst((int)(index - Prev.Index));
        Prev = prev;
    }

    /// <summary>Gives up the entries that have left memory so far. A member that needs them gets a snapshot.</summary>
    public void MarkStoredUnreadable() => _unreadable = Prev.Index.Next;

    /// <summary>Replaces the whole log with a snapshot, which storage must then make durable.</summary>
    public void Restore(RaftSnapshot snapshot)
    {
        var id = snapshot.Metadata.LastEntry;
        Invariant.Check(id.Index > Commit, $"snapshot {id} is not ahead of commit {Commit}");
        _entries.Truncate(0);
        Prev = id;
        StoredPrev = null;
        Commit = Durable = HandedOut = id.Index;
        InstallingSnapshot = snapshot;
        _isSnapshotHandedOut = false;
        LastConfigChange = LogIndex.None;
    }

    private void FindConfigChange(ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly var entry in entries)
        {
            LastConfigChange = entry.Type == EntryType.ConfigChange ? entry.Index : LastConfigChange;
        }
    }

    private static LogIndex Min(LogIndex a, LogIndex b) => a < b ? a : b;

    private static void CheckConsecutive(EntryId before, ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly var entry in entries)
        {
            Invariant.Check(entry.Index == before.Index.Next, $"entry {entry.Index} after {before.Index}");
            Invariant.Check(entry.Term >= before.Term, $"term {entry.Term} after {before.Term} at {entry.Index}: terms never fall along a log");
            before = entry.Id;
        }
    }

    private ref readonly Entry At(LogIndex index) => ref _entries[(int)(index - Prev.Index) - 1];
}
