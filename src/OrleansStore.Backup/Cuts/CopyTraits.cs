namespace OrleansStore.Backup.Cuts;

/// <summary>The ways in which the copy of a bucket differs from its records in the store. They decide what the next backup can build on it.</summary>
[Flags]
internal enum CopyTraits
{
    None = 0,

    /// <summary>A record that belongs to a lease was copied without its owner.</summary>
    HasLeasedRecords = 1,

    /// <summary>A block was left out, because it is unused, gone or damaged.</summary>
    LacksBlocks = 2,

    /// <summary>A block was left out, because it is damaged.</summary>
    LacksDamagedBlocks = 4,
}
