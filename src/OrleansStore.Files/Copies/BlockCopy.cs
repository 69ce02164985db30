namespace OrleansStore.Files.Copies;

/// <summary>One synced copy of a block.</summary>
/// <param name="Datacenter">The datacenter of the disk.</param>
/// <param name="Disk">The disk that holds the copy.</param>
/// <param name="Id">The id of the copy.</param>
/// <param name="IsDamaged">Whether the copy was found missing or with a bad frame. Its other frames may still be of use.</param>
internal readonly record struct BlockCopy(DatacenterId Datacenter, DiskId Disk, CopyId Id, bool IsDamaged = false);
