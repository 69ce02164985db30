namespace OrleansStore.Files.Disks;

/// <summary>A copy that a disk holds.</summary>
/// <param name="Name">The copy.</param>
/// <param name="AsideSince">The time at which the sweep set it aside; null if it is in place. A copy that lies aside cannot be read.</param>
internal readonly record struct ListedCopy(CopyName Name, WallTime? AsideSince = null);
