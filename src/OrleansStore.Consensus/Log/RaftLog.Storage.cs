using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Log;

/// <summary>Hands out entries to storage, followers and the state machine, and records their acknowledgements.</summary>
internal sealed partial class RaftLog
{
    /// <summary>Whether the log has entries that are not durable yet.</summary>
    public bool HasUndurable => Durable < LastIndex;

    public bool HasEntriesToPersist => HandedOut < LastIndex;

    /// <summary>The entries that have not been handed to storage yet.</summary>
    public ReadOnlyMemory<Entry> EntriesToPersist => Slice(HandedOut.Next, LastIndex);

    /// <summary>The snapshot that has not been handed to storage yet; null if there is none.</summary>
    public RaftSnapshot? SnapshotToPersist => _isSnapshotHandedOut ? null : InstallingSnapshot;

    /// <summary>Records that all entries and any pending snapshot have been handed to storage.</summary>
    public void MarkHandedOut()
    {
        HandedOut = LastIndex;
        _isSnapshotHandedOut = InstallingSnapshot is not null;
    }

    /// <summary>Records that the log is durable up to an entry, if the log still holds that entry.</summary>
    public void MarkDurable(EntryId id)
    {
        // If the entry was overwritten, its replacement is not durable yet, so ignore the acknowledgement.
        if (id.Index > Durable && id.Index <= LastIndex && Contains(id))
        {
            Durable = id.Index;
            HandedOut = HandedOut > Durable ? HandedOut : Durable;
        }
    }

    /// <summary>Records that a snapshot is durable.</summary>
    /// <returns>Whether it is the one being installed.</returns>
    public bool MarkSnapshotDurable(LogIndex index)
    {
        if (InstallingSnapshot?.Metadata.Index != index)
        {
            return false;
        }

        InstallingSnapshot = null;
        _isSnapshotHandedOut = false;
        return true;
    }

    /// <summary>Whether there are committed entries for the state machine.</summary>
    /// <param name="allowUndurable">Whether entries that are not locally durable may be applied. They are durable on a majority, and the caller writes them
    /// before it applies them.</param>
    public bool HasEntriesToApply(bool allowUndurable) =>
        !_isApplyingPaused && ApplyAllowanceBytes > 0 && InstallingSnapshot is null && Applying < MaxAppliable(allowUndurable);

    /// <inheritdoc cref="RaftCore.HasApplyBacklog"/>
    public bool HasApplyBacklog(LogIndex after, long bytes)
    {
        var backlog = InstallingSnapshot is null ? Slice((after > Applied ? after : Applied).Next, Min(Commit, Durable)) : default;
        return Limit(backlog, bytes).Length < backlog.Length;
    }

    /// <summary>Whether a committed configuration change has not been applied yet.</summary>
    public bool HasConfigChangeToApply()
    {
        foreach (ref readonly var entry in Slice(Applied.Next, Commit).Span)
        {
            if (entry.Type == EntryType.ConfigChange)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the next committed entries for the state machine, up to the byte limit.</summary>
    public ReadOnlyMemory<Entry> EntriesToApply(bool allowUndurable) => HasEntriesToApply(allowUndurable)
        ? Limit(Slice(Applying.Next, MaxAppliable(allowUndurable)), Math.Min(_maxApplyingBytes - _applyingBytes, ApplyAllowanceBytes))
        : default;

    /// <summary>Records that the entries up to <paramref name="last"/> have been handed to the state machine.</summary>
    public void MarkApplying(LogIndex last, long bytes, bool allowUndurable)
    {
        Invariant.Check(last <= Commit, $"applying {last} beyond commit {Commit}");
        Applying = last;
        _applyingBytes += bytes;
        if (ApplyAllowanceBytes != long.MaxValue)
        {
            ApplyAllowanceBytes = Math.Max(0, ApplyAllowanceBytes - bytes);
        }

        // Any remaining entries exceeded the byte limit. Pause until the state machine acknowledges some entries.
        _isApplyingPaused = _applyingBytes >= _maxApplyingBytes || last < MaxAppliable(allowUndurable);
    }

    /// <summary>Records that the state machine has applied the entries up to <paramref name="index"/>.</summary>
    public void MarkApplied(LogIndex index, long bytes)
    {
        Invariant.Check(index <= Commit, $"applied {index} beyond commit {Commit}");
        Invariant.Check(index >= Applied, $"applied moves back from {Applied} to {index}");
        Applied = index;
        Applying = Applying > index ? Applying : index;
        _applyingBytes = Math.Max(0, _applyingBytes - bytes);
        _isApplyingPaused = _applyingBytes >= _maxApplyingBytes;
    }

    /// <summary>
    /// Returns entries starting at <paramref name="first"/>, up to <paramref name="maxBytes"/>. The first entry, if it exists, is always included.
    /// </summary>
    /// <param name="first">At or after <see cref="FirstIndex"/>.</param>
    /// <param name="maxBytes">The limit on the total size of the entries.</param>
    public ReadOnlyMemory<Entry> EntriesFrom(LogIndex first, long maxBytes) =>
        first > LastIndex ? default : Limit(Slice(first, LastIndex), maxBytes);

    /// <summary>Returns the entries from <paramref name="first"/> to <paramref name="last"/>, both included.</summary>
    public ReadOnlyMemory<Entry> Slice(LogIndex first, LogIndex last)
    {
        if (first > last)
        {
            return default;
        }

        Invariant.Check(first > Prev.Index && last <= LastIndex, $"slice [{first}, {last}] of a log with [{FirstIndex}, {LastIndex}]");
        return _entries.Slice((int)(first - FirstIndex), (int)(last - first) + 1);
    }

    private static ReadOnlyMemory<Entry> Limit(ReadOnlyMemory<Entry> entries, long maxBytes)
    {
        var bytes = 0L;
        var span = entries.Span;
        for (var i = 0; i < span.Length; i++)
        {
            bytes += span[i].SizeBytes;
            if (bytes > maxBytes && i > 0)
            {
                return entries[..i];
            }
        }

        return entries;
    }

    private LogIndex MaxAppliable(bool allowUndurable) => Min(allowUndurable ? Commit : Min(Commit, Durable), ApplyLimit ?? Commit);
}
