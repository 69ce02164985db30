using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Replicas.Log;

/// <summary>Drops the entries that are no longer needed: from memory soon after they are applied, and from storage once a snapshot covers them.</summary>
/// <remarks>Keeping applied entries in memory until the next snapshot would double the memory cost of records.</remarks>
internal sealed class LogCompactor(
    RaftCore core, AppliedState applied, ReplicaConditions conditions, WriteQueue writes, RetainedLog retained, BucketReplicaOptions options)
{
    // Recent entries stay in memory for members that lag slightly when this replica becomes leader. The amount is a fraction of the state size, because a
    // snapshot is cheaper for a larger lag.
    private const long MinRecentLogBytes = 64 * 1024;
    private const long MaxRecentLogBytes = 4 * 1024 * 1024;
    private const int RecentLogDivisor = 16;

    // The log retained for members that are catching up, as a multiple of the minimum snapshot interval and of the state size. For a larger lag, a snapshot is
    // cheaper.
    private const int LaggingLogIntervals = 4;
    private const int LaggingLogStates = 2;

    // The entries of a log-only replica leave memory in stretches of this size, which storage can drop one by one.
    private const long StretchBytes = 64 * 1024;

    private long _bytesSinceTrim;

    // The entries of a witness leave memory only with a snapshot.
    private bool UsesStoredLog => retained.IsEnabled && !applied.IsWitness;

    // Storage alone then holds what the other voters may need, so a shortage of memory costs no copy of a write.
    private bool StoresWitnessLog => retained.IsEnabled && applied.State.IsHollow;

    public void CountApplied(long bytes) => _bytesSinceTrim += bytes;

    /// <summary>Drops applied entries from memory that no member is known to need, or that can be read from storage.</summary>
    public void TrimMemory()
    {
        var recent = UsesStoredLog
            ? Math.Min(MinRecentLogBytes, options.MinSnapshotLogBytes / RecentLogDivisor)
            : Math.Clamp(applied.State.RecordBytes / RecentLogDivisor, MinRecentLogBytes, MaxRecentLogBytes);
        if (_bytesSinceTrim < recent || applied.IsWitness || (applied.State.IsHollow && !UsesStoredLog))
        {
            return;
        }

        _bytesSinceTrim = 0;
        var last = UsesStoredLog ? core.DurableIndex : FindUnneeded();
        last = last < core.AppliedIndex ? last : core.AppliedIndex;
        if (last < core.FirstIndex)
        {
            return;
        }

        var entries = core.Entries(core.FirstIndex, last).Span;
        var dropped = entries.Length;
        for (var bytes = 0L; dropped > 0 && (bytes += entries[dropped - 1].SizeBytes) <= recent;)
        {
            dropped--;
        }

        if (dropped > 0)
        {
            retained.Evict(entries[..dropped]);
        }
    }

    /// <summary>Drops the log, here and in storage, as far as a durable snapshot allows (invariant "snapshot before truncation").</summary>
    public void CompactUnder(RaftSnapshot snapshot)
    {
        var covered = snapshot.Metadata.LastEntry;
        retained.OnSnapshot(covered.Index);
        if (UsesStoredLog && !applied.State.IsHollow && !conditions.IsSpaceShort)
        {
            return;
        }

        if (applied.VacatedAt >= covered.Index)
        {
            Drop(covered.Index, covered);
        }
        else if (StoresWitnessLog)
        {
            StoreWitnessLog(covered);
        }
        else
        {
            Drop(applied.IsWitness || applied.State.IsHollow ? FindWitnessCompactionPoint(covered.Index) : FindCompactionPoint(covered.Index), covered);
        }
    }

    private void Drop(LogIndex last, EntryId covered)
    {
        if (last >= core.FirstIndex)
        {
            core.Compact(last);
        }

        // The in-memory log may already start after the snapshot. The stored log must not.
        writes.Compact(last < covered.Index ? new EntryId(core.TermAt(last) ?? Term.None, last) : covered);
    }

    /// <summary>Leaves the entries under a snapshot to <see cref="RetainedLog"/>, which drops those that all other voters hold.</summary>
    private void StoreWitnessLog(EntryId covered)
    {
        var last = covered.Index < core.DurableIndex ? covered.Index : core.DurableIndex;
        while (core.FirstIndex <= last)
        {
            var entries = core.Entries(core.FirstIndex, last).Span;
            var (count, bytes) = (1, (long)entries[0].SizeBytes);
            while (count < entries.Length && bytes < StretchBytes && entries[count - 1].Index != applied.State.Stateless.Held)
            {
                bytes += entries[count++].SizeBytes;
            }

            retained.Evict(entries[..count]);
        }

        retained.OnSnapshot(covered.Index);
    }

    // A follower does not know the progress of the others. While all members are reachable, the leader keeps them up to date, and the recent entries are enough
    // for the next leader.
    private LogIndex FindUnneeded() =>
        core.Role == RaftRole.Leader ? core.HeldByAll(countSilent: !conditions.IsMemoryShort)
        : conditions.Unreachable.Count == 0 || conditions.IsMemoryShort ? core.DurableIndex
        : LogIndex.None;

    /// <summary>Returns the last entry that a full replica may drop after a snapshot.</summary>
    private LogIndex FindCompactionPoint(LogIndex covered)
    {
        // Keep the entries after the snapshot that a member is receiving. Otherwise it would need another one, and would never catch up if snapshots are taken
        // faster than they are sent.
        var served = core.ServedIndex;
        var laggingLogBytes = conditions.IsSpaceShort
            ? 0
            : Math.Max(LaggingLogIntervals * options.MinSnapshotLogBytes, LaggingLogStates * applied.State.RecordBytes);

        // A member without free space accepts no entries, and their data may have been deleted since. A snapshot frees its space.
        var trailingLogBytes = conditions.IsSpaceShort || core.Spared.Count > conditions.SparedWithRoom.Length ? 0 : options.TrailingLogBytes;
        var bytes = 0L;
        var entries = core.Entries(core.FirstIndex, covered).Span;
        var dropped = entries.Length;
        while (dropped > 0 && bytes + entries[dropped - 1].SizeBytes <= (entries[dropped - 1].Index > served ? laggingLogBytes : trailingLogBytes))
        {
            bytes += entries[--dropped].SizeBytes;
        }

        return new LogIndex(core.FirstIndex.Value + (ulong)dropped - 1);
    }

    /// <summary>Returns the last entry that a witness may drop after a snapshot, if it keeps its log in memory.</summary>
    private LogIndex FindWitnessCompactionPoint(LogIndex covered)
    {
        var capacity = retained.LogOnlyBytes(isShort: conditions.IsMemoryShort || conditions.IsSpaceShort);
        var entries = core.Entries(core.FirstIndex, covered).Span;
        var dropped = entries.Length;
        while (dropped > 0 && entries[dropped - 1].Index > applied.State.Stateless.Held && (capacity -= entries[dropped - 1].SizeBytes) >= 0)
        {
            dropped--;
        }

        return new LogIndex(core.FirstIndex.Value + (ulong)dropped - 1);
    }
}
