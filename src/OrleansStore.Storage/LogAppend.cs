using OrleansStore.Consensus;

namespace OrleansStore.Storage;

/// <summary>
/// The changes that one turn of a bucket makes durable. They are atomic: after a crash, an unacknowledged append is either complete or absent.
/// </summary>
/// <remarks>The parts take effect in the order of the properties. A part that is null or empty changes nothing.</remarks>
public readonly record struct LogAppend
{
    /// <summary>
    /// Removes the bucket's hard state, log and due time. It must be the only part of its append. Once it is durable, the caller deletes the snapshots through
    /// the snapshot store before appending anything else. If a crash occurs in between, the removal is completed when the storage is next opened.
    /// </summary>
    public bool RemovesBucket { get; init; }

    /// <summary>The hard state that replaces the stored one.</summary>
    public HardState? HardState { get; init; }

    /// <summary>
    /// The last entry of a snapshot from the leader that replaces the log. The log becomes empty and continues after this entry. The snapshot must be durable
    /// (invariant "snapshot before truncation").
    /// </summary>
    public EntryId? InstalledSnapshot { get; init; }

    /// <summary>Consecutive entries. The first one continues the stored log, or overwrites it from that index on (Raft section 5.3). Only read
    /// during the call.</summary>
    public ReadOnlyMemory<Entry> Entries { get; init; }

    /// <summary>Drops the log up to and including this entry. A snapshot that covers it must be durable (invariant "snapshot before truncation").</summary>
    public EntryId? CompactedTo { get; init; }

    /// <summary>
    /// Whether the append leads to freeing more space than it uses. Such an append may use more of the disk reserve than other entries.
    /// </summary>
    public bool MakesRoom { get; init; }

    /// <summary>The due time that replaces the stored one.</summary>
    public DueTime? DueTime { get; init; }

    /// <summary>Whether the entries only begin a term or change the members.</summary>
    internal bool IsMembership { get; init; }

    internal SpaceUse Use => IsMembership ? SpaceUse.Membership : MakesRoom ? SpaceUse.Relief : SpaceUse.Entries;
}
