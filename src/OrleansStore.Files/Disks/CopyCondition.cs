namespace OrleansStore.Files.Disks;

/// <summary>The result of verifying a copy.</summary>
internal enum CopyCondition
{
    Intact = 1,

    /// <summary>The disk does not have the copy.</summary>
    Missing = 2,

    /// <summary>A part of the copy is wrong or unreadable. Its other frames may be intact.</summary>
    Damaged = 3,
}
