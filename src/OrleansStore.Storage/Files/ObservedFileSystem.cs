namespace OrleansStore.Storage.Files;

/// <summary>Records every operation in a <see cref="DiskActivity"/> while it runs.</summary>
internal sealed class ObservedFileSystem(IBlockingFileSystem files, DiskActivity activity) : IBlockingFileSystem
{
    /// <summary>Observes a file system, unless it has no blocking reads. Only those that live in memory lack them.</summary>
    public static IFileSystem Over(IFileSystem files, DiskActivity? activity) =>
        files is IBlockingFileSystem blocking && activity is not null ? new ObservedFileSystem(blocking, activity) : files;

    public async ValueTask CreateDirectoryAsync(string path)
    {
        using var running = activity.Begin(path);
        await files.CreateDirectoryAsync(path);
    }

    public async ValueTask<IReadOnlyList<string>> ListAsync(string directory)
    {
        using var running = activity.Begin(directory);
        return await files.ListAsync(directory);
    }

    public async ValueTask<IFile> OpenAsync(string path, FileOpenMode mode)
    {
        using var running = activity.Begin(path);
        return new ObservedFile(await files.OpenAsync(path, mode), activity);
    }

    public IBlockingFile OpenBlocking(string path)
    {
        using var running = activity.Begin(path);
        return new ObservedBlockingFile(files.OpenBlocking(path), path, activity);
    }

    public async ValueTask RenameAsync(string from, string to)
    {
        using var running = activity.Begin(to);
        await files.RenameAsync(from, to);
    }

    public async ValueTask DeleteAsync(string path)
    {
        using var running = activity.Begin(path);
        await files.DeleteAsync(path);
    }

    public async ValueTask DeleteDirectoryAsync(string path)
    {
        using var running = activity.Begin(path);
        await files.DeleteDirectoryAsync(path);
    }

    public async ValueTask SyncDirectoryAsync(string directory)
    {
        using var running = activity.Begin(directory);
        await files.SyncDirectoryAsync(directory);
    }

    public async ValueTask<DiskSpace> GetSpaceAsync(string directory)
    {
        using var running = activity.Begin(directory);
        return await files.GetSpaceAsync(directory);
    }

    public ValueTask<IAsyncDisposable> LockAsync(string path) => files.LockAsync(path);

    private sealed class ObservedFile(IFile file, DiskActivity activity) : IFile
    {
        public string Path => file.Path;

        public ValueTask<long> GetLengthAsync() => file.GetLengthAsync();

        public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer)
        {
            using var running = activity.Begin(Path);
            return await file.ReadAsync(offset, buffer);
        }

        public async ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data)
        {
            using var running = activity.Begin(Path);
            await file.WriteAsync(offset, data);
        }

        public async ValueTask SetLengthAsync(long length)
        {
            using var running = activity.Begin(Path);
            await file.SetLengthAsync(length);
        }

        public async ValueTask SyncAsync()
        {
            using var running = activity.Begin(Path);
            await file.SyncAsync();
        }

        public void BypassCache() => file.BypassCache();

        public void DropCache() => file.DropCache();

        public ValueTask DisposeAsync() => file.DisposeAsync();
    }

    private sealed class ObservedBlockingFile(IBlockingFile file, string path, DiskActivity activity) : IBlockingFile
    {
        public long GetLength() => file.GetLength();

        public int Read(long offset, Span<byte> buffer)
        {
            using var running = activity.Begin(path);
            return file.Read(offset, buffer);
        }

        public void DropCache() => file.DropCache();

        public void Dispose() => file.Dispose();
    }
}
