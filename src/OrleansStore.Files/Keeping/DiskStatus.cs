namespace OrleansStore.Files.Keeping;

/// <summary>The part that a disk plays in the store. The values are stored in disk records.</summary>
internal enum DiskStatus : byte
{
    /// <summary>The disk takes new copies.</summary>
    Active = 1,

    /// <summary>The disk takes no new copies, and its copies move to other disks.</summary>
    Draining = 2,

    /// <summary>The copies of the disk no longer count, and are made anew at once.</summary>
    Lost = 3,
}
