using OrleansStore.Consensus;

namespace OrleansStore.Storage;

/// <summary>The durable state of one replica.</summary>
/// <param name="HardState">Term, vote and commit index; <see cref="Consensus.HardState.Empty"/> for a replica that never wrote.</param>
/// <param name="CompactedTo">The last entry that is no longer in the log. Its index is 0 if no entry was compacted.</param>
/// <param name="Entries">The log after <paramref name="CompactedTo"/>, without gaps.</param>
/// <param name="DueTime">The time at which the bucket must be woken.</param>
/// <param name="Snapshot">The newest snapshot, or null if there is none. It covers at least <paramref name="CompactedTo"/>.</param>
public sealed record LogState(HardState HardState, EntryId CompactedTo, IReadOnlyList<Entry> Entries, DueTime DueTime, SnapshotDescriptor? Snapshot)
{
    /// <summary>The last index of the log, even if that entry has been compacted.</summary>
    public LogIndex LastIndex => Entries.Count > 0 ? Entries[^1].Index : UnreadLast ?? CompactedTo.Index;

    /// <summary>The last index of a log that was too long to load, so that <see cref="Entries"/> is empty; otherwise null.</summary>
    internal LogIndex? UnreadLast { get; init; }

    /// <summary>Whether older entries were left in storage. The snapshot, or a replay, then covers the first of <see cref="Entries"/>.</summary>
    internal bool IsPartial => Entries.Count > 0 && Entries[0].Index > CompactedTo.Index.Next;

    /// <summary>The approximate size of the entries that were left in storage.</summary>
    internal long SkippedBytes { get; init; }

    /// <summary>Returns the first entry that an activation needs. The snapshot's own last entry shows whether the log agrees with it.</summary>
    internal static LogIndex FirstNeededWith(SnapshotDescriptor? snapshot) => snapshot is { TableMark: not 0 } ? snapshot.Metadata.Index : LogIndex.None;
}
