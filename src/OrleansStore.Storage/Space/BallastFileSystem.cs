using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Space;

/// <summary>Repeats each change that finds the disk full, with space from the <see cref="Ballast"/>. A sync is never repeated.</summary>
internal sealed class BallastFileSystem(IBlockingFileSystem files, Ballast ballast) : IBlockingFileSystem
{
    // Another program may take all that a change leaves over, so the first step is small. It doubles, because some file systems need much more.
    private const long FirstStepBytes = 4_096;

    public ValueTask CreateDirectoryAsync(string path) => ChangeAsync(path, files.CreateDirectoryAsync);

    public ValueTask<IReadOnlyList<string>> ListAsync(string directory) => files.ListAsync(directory);

    public async ValueTask<IFile> OpenAsync(string path, FileOpenMode mode)
    {
        IFile? file = null;
        await ChangeAsync(path, async path => file = await files.OpenAsync(path, mode));
        return mode == FileOpenMode.Read ? file! : new WritableFile(file!, this);
    }

    public IBlockingFile OpenBlocking(string path) => files.OpenBlocking(path);

    public ValueTask RenameAsync(string from, string to) => ChangeAsync(to, to => files.RenameAsync(from, to));

    public ValueTask DeleteAsync(string path) => ChangeAsync(path, files.DeleteAsync);

    public ValueTask DeleteDirectoryAsync(string path) => ChangeAsync(path, files.DeleteDirectoryAsync);

    public ValueTask SyncDirectoryAsync(string directory) => files.SyncDirectoryAsync(directory);

    public async ValueTask<DiskSpace> GetSpaceAsync(string directory) => ballast.AddTo(await files.GetSpaceAsync(directory));

    public ValueTask<IAsyncDisposable> LockAsync(string path) => files.LockAsync(path);

    private async ValueTask ChangeAsync<T>(T argument, Func<T, ValueTask> change, long bytes = 0)
    {
        for (var step = bytes + FirstStepBytes; ; step *= 2)
        {
            try
            {
                await change(argument);
                return;
            }
            catch (DiskFullException)
            {
                if (!ballast.TryRelease(step))
                {
                    throw;
                }
            }
        }
    }

    private sealed class WritableFile(IFile file, BallastFileSystem owner) : IFile
    {
        public string Path => file.Path;

        public ValueTask<long> GetLengthAsync() => file.GetLengthAsync();

        public ValueTask<int> ReadAsync(long offset, Memory<byte> buffer) => file.ReadAsync(offset, buffer);

        public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data) =>
            owner.ChangeAsync((file, offset, data), static write => write.file.WriteAsync(write.offset, write.data), data.Length);

        public ValueTask SetLengthAsync(long length) => owner.ChangeAsync(length, file.SetLengthAsync);

        public ValueTask SyncAsync() => file.SyncAsync();

        public void BypassCache() => file.BypassCache();

        public void DropCache() => file.DropCache();

        public ValueTask DisposeAsync() => file.DisposeAsync();
    }
}
