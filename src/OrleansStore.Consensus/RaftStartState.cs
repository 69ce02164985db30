using OrleansStore.Consensus.Membership;

namespace OrleansStore.Consensus;

/// <summary>The initial state of a replica, recovered from storage and from the memory of its process.</summary>
public sealed class RaftStartState
{
    /// <summary>The durable term, vote and commit index; <see cref="HardState.Empty"/> if the replica never ran.</summary>
    public HardState HardState { get; init; }

    /// <summary>The entry before the first one in storage, which is the compaction point of the log.</summary>
    public EntryId Compacted { get; init; }

    /// <summary>The durable entries after <see cref="Compacted"/>, with consecutive indexes.</summary>
    public ReadOnlyMemory<Entry> Entries { get; init; }

    /// <summary>
    /// The last entry that the state machine has applied. This is the index of its snapshot, or a later one if the state was kept. At least
    /// <see cref="Compacted"/>.
    /// </summary>
    public LogIndex Applied { get; init; }

    /// <summary>The group's configuration as of <see cref="Applied"/>.</summary>
    public GroupConfig Config { get; init; } = GroupConfig.Empty;

    /// <summary>
    /// The time until which this replica promised to grant no vote, on the clock of this process. Null if the process has restarted since; the replica then
    /// waits one full lease duration (invariant "lease safety").
    /// </summary>
    public MonotonicTime? PromisedUntil { get; init; }
}
