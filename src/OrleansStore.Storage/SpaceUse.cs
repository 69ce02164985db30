namespace OrleansStore.Storage;

/// <summary>The purpose of a write, which decides how much of the disk reserve it may use. It must leave the reserve divided by the value.</summary>
internal enum SpaceUse
{
    /// <summary>Ordinary log entries. They are also refused as soon as the space is measured as critical.</summary>
    Entries = 6,

    /// <summary>Snapshots and tables.</summary>
    Snapshot = 8,

    /// <summary>Entries that precede a move or a compaction, and the copies that let the log delete a segment.</summary>
    Relief = 16,

    /// <summary>The small entries that elect a leader or move a bucket. The rest is for votes, compactions and the topology.</summary>
    Membership = 32,
}
