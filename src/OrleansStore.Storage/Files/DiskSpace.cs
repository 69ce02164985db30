namespace OrleansStore.Storage.Files;

/// <summary>The free and total space of the volume that holds a folder.</summary>
/// <param name="AvailableBytes">The bytes that this process may still write.</param>
/// <param name="TotalBytes">The size of the volume.</param>
public readonly record struct DiskSpace(long AvailableBytes, long TotalBytes)
{
    internal InodeSpace Inodes { get; init; }

    /// <summary>The space that a data folder holds in addition, for when the volume is full.</summary>
    internal long BallastBytes { get; init; }

    /// <summary>The name of the file system, if truncating an allocated file may not let a refused write succeed on it.</summary>
    internal string? UnassuredFormat { get; init; }

    /// <summary>The free space that only root may use; 0 if this process is root.</summary>
    internal long RootBytes { get; init; }
}
