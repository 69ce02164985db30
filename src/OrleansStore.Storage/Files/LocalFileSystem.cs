namespace OrleansStore.Storage.Files;

/// <summary>
/// The file system implementation for local files. Calls block the calling thread and complete synchronously, unless they must wait for a file handle.
/// </summary>
public sealed class LocalFileSystem : IFileSystem, IAllocatingFileSystem
{
    private static readonly TimeSpan HandleCheckInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan HandleTimeout = TimeSpan.FromSeconds(30);

    /// <inheritdoc/>
    public ValueTask CreateDirectoryAsync(string path)
    {
        TranslateDiskFull(path, static path => FileAccessRights.CreateFolder(path));
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<string>> ListAsync(string directory) => WhenHandlesAreFreeAsync<IReadOnlyList<string>>(() =>
        Directory.Exists(directory) ? [.. new DirectoryInfo(directory).GetFileSystemInfos().Select(info => info.Name).Order(StringComparer.Ordinal)] : []);

    /// <inheritdoc/>
    public ValueTask<IFile> OpenAsync(string path, FileOpenMode mode) => WhenHandlesAreFreeAsync<IFile>(() => Open(path, mode));

    /// <inheritdoc/>
    public ValueTask RenameAsync(string from, string to)
    {
        TranslateDiskFull(to, to =>
        {
            if (Directory.Exists(from))
            {
                Directory.Move(from, to);
            }
            else
            {
                File.Move(from, to, overwrite: true);
            }
        });
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask DeleteAsync(string path)
    {
        TranslateDiskFull(path, File.Delete);
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask DeleteDirectoryAsync(string path)
    {
        if (Directory.Exists(path))
        {
            TranslateDiskFull(path, Directory.Delete);
        }

        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public async ValueTask SyncDirectoryAsync(string directory) => await WhenHandlesAreFreeAsync(() =>
    {
        NativeSync.SyncDirectory(directory);
        return true;
    });

    /// <inheritdoc/>
    public ValueTask<DiskSpace> GetSpaceAsync(string directory) => ValueTask.FromResult(VolumeSpace.Measure(directory));

    /// <inheritdoc/>
    public ValueTask<IAsyncDisposable> LockAsync(string path) => ValueTask.FromResult<IAsyncDisposable>(LocalFolderLock.Take(path));

    // Scans read ahead by themselves. The kernel would also do so for single lookups, whenever the pages before them are cached.
    IBlockingFile IBlockingFileSystem.OpenBlocking(string path) => Open(path, FileOpenMode.Read, FileOptions.RandomAccess);

    long IAllocatingFileSystem.MeasureAllocation(string path) => LengthOf(path);

    long IAllocatingFileSystem.Allocate(string path, long bytes)
    {
        try
        {
            using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            FileAccessRights.RestrictFile(file);
            NativeAllocation.Resize(file, bytes);
            return RandomAccess.GetLength(file);
        }
        catch (IOException reason) when (DiskFullException.IsReasonOf(reason) || HandleShortage.IsReasonOf(reason))
        {
            return LengthOf(path);
        }
    }

    private static long LengthOf(string path) => new FileInfo(path) is { Exists: true } file ? file.Length : 0;

    private static LocalFile Open(string path, FileOpenMode mode, FileOptions readOptions = FileOptions.None)
    {
        // The data folder's lock keeps other processes out; sharing lets this one read a file while it is written, renamed or deleted.
        const FileShare Share = FileShare.ReadWrite | FileShare.Delete;
        try
        {
            var handle = mode switch
            {
                FileOpenMode.Read => File.OpenHandle(path, FileMode.Open, FileAccess.Read, Share, readOptions),
                FileOpenMode.ReadWrite => File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, Share),
                FileOpenMode.Create => File.OpenHandle(path, FileMode.Create, FileAccess.ReadWrite, Share),
                _ => throw new ArgumentOutOfRangeException(nameof(mode), mode, "The mode is not a valid way to open a file."),
            };
            FileAccessRights.RestrictFile(handle);
            return new LocalFile(path, handle);
        }
        catch (IOException reason) when (DiskFullException.IsReasonOf(reason))
        {
            throw DiskFullException.For(path, reason);
        }
    }

    // Directories need space too, and some file systems need space even to delete an entry.
    private static void TranslateDiskFull(string path, Action<string> change)
    {
        try
        {
            change(path);
        }
        catch (IOException reason) when (DiskFullException.IsReasonOf(reason))
        {
            throw DiskFullException.For(path, reason);
        }
    }

    /// <summary>
    /// Runs an open operation, and retries while the process or the machine has no free file handles. Many connections can briefly use up all handles, and an
    /// error here would poison the log permanently, so the shortage is treated like a slow disk.
    /// </summary>
    /// <exception cref="IOException">The open failed, or no handle became free within <see cref="HandleTimeout"/>.</exception>
    internal static async ValueTask<T> WhenHandlesAreFreeAsync<T>(Func<T> open)
    {
        for (var waited = TimeSpan.Zero; ; waited += HandleCheckInterval)
        {
            try
            {
                return open();
            }
            catch (IOException reason) when (HandleShortage.IsReasonOf(reason) && waited < HandleTimeout)
            {
                await Task.Delay(HandleCheckInterval);
            }
        }
    }
}
