namespace OrleansStore.Storage.Files;

/// <summary>A file system that can take disk space for a file without writing to it.</summary>
internal interface IAllocatingFileSystem : IBlockingFileSystem
{
    /// <summary>Returns the size of a file that <see cref="Allocate"/> has made, or 0 if it does not exist.</summary>
    long MeasureAllocation(string path);

    /// <summary>Creates, extends or truncates a file without content.</summary>
    /// <returns>Its size afterwards. That differs from the requested one if the volume has refused the change.</returns>
    long Allocate(string path, long bytes);
}
