namespace OrleansStore.Storage;

/// <summary>The purpose of a write, which decides how much of the disk reserve it may use. Later ones may use more.</summary>
internal enum SpaceUse
{
    /// <summary>The second copy of a bucket while a split is prepared.</summary>
    Split,

    /// <summary>Ordinary log entries. They are also refused as soon as the space is measured as critical.</summary>
    Entries,

    /// <summary>Snapshots and tables.</summary>
    Snapshot,

    /// <summary>The entries, snapshots and split halves that a move or a compaction waits for, and the copies that let the log delete a segment.</summary>
    Relief,

    /// <summary>The small entries that elect a leader or move a bucket.</summary>
    Membership,

    /// <summary>The snapshot by which a replica drops its records after a move. The rest is for votes and compactions.</summary>
    Release,
}
