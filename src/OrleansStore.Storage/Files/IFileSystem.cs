namespace OrleansStore.Storage.Files;

/// <summary>
/// The file operations that storage needs from the operating system. The production implementation performs blocking IO on the calling thread. The simulated
/// one adds virtual latency, loses unsynced data, and injects failures.
/// </summary>
/// <remarks>
/// Paths use <c>/</c>; see <see cref="FilePath"/>. Methods throw <see cref="IOException"/> if the operating system reports an error. Safe for concurrent use.
/// </remarks>
public interface IFileSystem
{
    /// <summary>Creates a directory and any missing parents. Each directory is durable once its parent is synced.</summary>
    ValueTask CreateDirectoryAsync(string path);

    /// <summary>Lists the names, without paths, of the files and subdirectories of a directory, in ordinal order; empty if it does not exist.</summary>
    ValueTask<IReadOnlyList<string>> ListAsync(string directory);

    /// <summary>Opens a file.</summary>
    /// <exception cref="FileNotFoundException">It does not exist and <paramref name="mode"/> is not <see cref="FileOpenMode.Create"/>.</exception>
    ValueTask<IFile> OpenAsync(string path, FileOpenMode mode);

    /// <summary>
    /// Atomically renames a file or directory within its parent directory. An existing file with the new name is replaced. A directory with the new name must
    /// not exist. The rename is durable once the parent directory is synced.
    /// </summary>
    ValueTask RenameAsync(string from, string to);

    /// <summary>Deletes a file if it exists. The deletion is durable once the directory is synced.</summary>
    ValueTask DeleteAsync(string path);

    /// <summary>Deletes an empty directory if it exists. The deletion is durable once the parent directory is synced.</summary>
    /// <remarks>File systems that do not implement this keep the directory.</remarks>
    ValueTask DeleteDirectoryAsync(string path) => ValueTask.CompletedTask;

    /// <summary>Makes all previous creations, renames and deletions in a directory durable.</summary>
    /// <exception cref="UnauthorizedAccessException">This process may not open the directory.</exception>
    ValueTask SyncDirectoryAsync(string directory);

    /// <summary>Returns the free and total space of the volume that holds a directory.</summary>
    ValueTask<DiskSpace> GetSpaceAsync(string directory);

    /// <summary>Takes an exclusive lock that is released when its handle is disposed or the process exits.</summary>
    /// <param name="path">The lock file; created if missing, and left behind.</param>
    /// <returns>The lock; disposing it releases it.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.DataFolderInUse"/>: the lock is already held. The message names the holding process if it is
    /// known.</exception>
    ValueTask<IAsyncDisposable> LockAsync(string path);
}
