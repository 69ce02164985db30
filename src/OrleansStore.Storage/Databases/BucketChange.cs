using OrleansStore.Consensus;
using OrleansStore.Storage.Log;

namespace OrleansStore.Storage.Databases;

/// <summary>The net effect of one bucket's appends in a flush: the last value of each field, and the remaining entries.</summary>
/// <remarks>Appends are merged in the order in which they take effect, so that one statement can write many appends.</remarks>
internal sealed class BucketChange(ReplicaWriter writer)
{
    /// <summary>
    /// The writer. A flush never contains two writers of a bucket, because a new writer is opened only after the old one's queued appends are written.
    /// </summary>
    public ReplicaWriter Writer => writer;

    /// <summary>The hard state that replaces the stored one; null for none.</summary>
    public HardState? HardState { get; private set; }

    /// <summary>The new compaction point, or null if it is unchanged.</summary>
    public EntryId? CompactedTo { get; private set; }

    /// <summary>The new due time, or null if it is unchanged.</summary>
    public DueTime? DueTime { get; private set; }

    /// <summary>Entries to write, with consecutive indexes. They replace stored ones of the same index.</summary>
    public List<Entry> Entries { get; } = [];

    /// <summary>The last index of the log after the change. Stored entries above it are deleted.</summary>
    public LogIndex LastIndex { get; private set; }

    /// <summary>The compaction index after the change. Stored entries up to it are deleted.</summary>
    public LogIndex CompactedIndex { get; private set; }

    /// <summary>Whether stored entries may need to be deleted or replaced. False if entries are only appended.</summary>
    public bool MustTrim { get; private set; }

    /// <summary>Whether the bucket is removed, including its snapshots.</summary>
    public bool RemovesBucket { get; private set; }

    /// <summary>Merges the next append into this change.</summary>
    /// <param name="append">The append.</param>
    /// <param name="result">The result of validating the append.</param>
    /// <param name="entries">The entries of the append. Their data are retained and must not be modified.</param>
    public void Merge(in LogAppend append, in AppendRules.CheckedAppend result, ReadOnlySpan<Entry> entries)
    {
        if (append.RemovesBucket)
        {
            (HardState, CompactedTo, DueTime) = (Consensus.HardState.Empty, default(EntryId), Storage.DueTime.None);
            Entries.Clear();
            RemovesBucket = MustTrim = true;
        }

        HardState = append.HardState ?? HardState;
        DueTime = append.DueTime ?? DueTime;
        if (append.InstalledSnapshot is { } installed)
        {
            CompactedTo = installed;
            Entries.Clear();
            MustTrim = true;
        }

        if (!entries.IsEmpty)
        {
            var first = entries[0].Index;
            MustTrim |= first <= result.LastBefore;
            Entries.RemoveAll(entry => entry.Index >= first);
            Entries.AddRange(entries);
        }

        if (append.CompactedTo is { } mark)
        {
            CompactedTo = mark;
            Entries.RemoveAll(entry => entry.Index <= mark.Index);
            MustTrim = true;
        }

        (LastIndex, CompactedIndex) = (result.Last, result.CompactedTo);
    }
}
