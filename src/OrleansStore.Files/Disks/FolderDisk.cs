using Microsoft.Extensions.Logging;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Files.Disks;

/// <summary>A disk that is a folder with one file for each copy, locked by this process. <see cref="FolderLayout"/> has the names.</summary>
internal sealed partial class FolderDisk : IDisk
{
    private const int MaxScrubPositionBytes = 1024;

    private readonly FolderAccess _access;
    private readonly FolderShards _shards;
    private readonly IAsyncDisposable _lock;
    private readonly DiskSpaceMonitor _reserve;
    private readonly ILogger _logger;

    private FolderDisk(DiskId id, FolderAccess access, IAsyncDisposable folderLock, DiskEnvironment environment)
    {
        (Id, _access, _lock, _logger) = (id, access, folderLock, environment.Logger);
        _shards = new FolderShards(access, id);
        _reserve = new DiskSpaceMonitor(environment.Storage);
    }

    public DiskId Id { get; }

    public bool IsShared => false;

    public DiskState State => _access.State;

    private IFileSystem Files => _access.Files;

    private FolderLayout Layout => _access.Layout;

    /// <summary>Creates the folder if it is missing, and locks it. An empty folder becomes a new disk.</summary>
    /// <param name="path">The folder, with <c>/</c> as the separator.</param>
    /// <param name="environment">The store and the dependencies.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">The folder is in use, belongs to another store, holds other data, has a newer format, or cannot be used.</exception>
    /// <exception cref="CorruptionException">The identity of the disk is damaged.</exception>
    public static async ValueTask<FolderDisk> OpenAsync(string path, DiskEnvironment environment, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        var access = new FolderAccess(path.Length > 1 ? path.TrimEnd('/') : path, environment);
        return await access.ReadAsync(() => LockAndIdentifyAsync(access, environment), cancellationToken);
    }

    /// <summary>Returns whether a folder has the identity file of a disk. It changes nothing.</summary>
    /// <exception cref="StoreException">The folder cannot be read.</exception>
    public static ValueTask<bool> ExistsAsync(string path, DiskEnvironment environment, CancellationToken cancellationToken) =>
        new FolderAccess(path, environment).ReadAsync(async () => (await environment.Files.ListAsync(path)).Contains(DiskIdentityFile.Name), cancellationToken);

    public async ValueTask MeasureAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _access.ReadAsync(ReadSpaceAsync, cancellationToken);
        }
        catch (StoreException failure)
        {
            if (State.NoteOutage(failure.Message))
            {
                LogOutage(_logger, Layout.Root, failure.Message);
            }
        }
    }

    public ICopyWriter BeginCopy(CopyName copy, BlockShape block, bool isCached = false)
    {
        block.Require(0, 0);
        State.BeginWrite(block.MaxEncodedBytes);
        if (!_shards.TryAddWriter(copy))
        {
            State.EndWrite(block.MaxEncodedBytes, 0);
            throw new StoreException(ErrorCode.Unavailable, $"The disk {Layout.Root} is already writing the copy {copy}.", isTransient: true);
        }

        return new FolderCopyWriter(_access, _shards, copy, block, isCached);
    }

    public async ValueTask<bool> ReadAsync(CopyName copy, BlockShape block, int firstFrame, ReadOnlyMemory<Frame> frames, CancellationToken cancellationToken)
    {
        block.Require(firstFrame, frames.Length);
        foreach (var frame in frames.Span)
        {
            frame.Length = 0;
        }

        return await UseCopyAsync(copy, (long)frames.Length * FrameFormat.PlainBytes, ReadFramesAsync, cancellationToken) != CopyCondition.Missing;

        async ValueTask<bool> ReadFramesAsync(IFile file)
        {
            await CopyFile.ReadAsync(file, firstFrame, frames);
            return true;
        }
    }

    public ValueTask<CopyCondition> VerifyAsync(CopyName copy, BlockShape block, CancellationToken cancellationToken)
    {
        block.Require(0, 0);
        return UseCopyAsync(copy, block.Length, IsIntactAsync, cancellationToken);

        async ValueTask<bool> IsIntactAsync(IFile file)
        {
            // The first call makes the read reach the device. The second keeps a scrub from pushing other data out of the cache.
            file.DropCache();
            var isIntact = await CopyFile.IsIntactAsync(file, block);
            file.DropCache();
            return isIntact;
        }
    }

    public ValueTask<long> MeasurePlaintextAsync(ListedCopy copy, CancellationToken cancellationToken) => _access.ReadAsync(
        async () =>
        {
            try
            {
                await using var file = await Files.OpenAsync(Layout.PathOf(copy), FileOpenMode.Read);
                return await CopyFile.IsEncryptedAsync(file) ? 0 : await file.GetLengthAsync();
            }
            catch (IOException exception) when (FolderAccess.IsMissing(exception))
            {
                await _shards.RequireMountedAsync();
                return 0;
            }
        },
        cancellationToken);

    public ValueTask DropAsync(IReadOnlyList<ListedCopy> copies, CancellationToken cancellationToken) =>
        _access.WriteAsync(() => DeleteAllAsync(copies.Select(Layout.PathOf), cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<KeyspaceId>> ListKeyspacesAsync(CancellationToken cancellationToken) => ListAsync<KeyspaceId>(
        Layout.Root, FolderLayout.TryParseKeyspace, cancellationToken);

    public ValueTask<IReadOnlyList<byte>> ListShardsAsync(KeyspaceId keyspace, CancellationToken cancellationToken) => ListAsync<byte>(
        Layout.FolderOf(keyspace), FolderLayout.TryParseShard, cancellationToken);

    public ValueTask<IReadOnlyList<ListedCopy>> ListAsync(KeyspaceId keyspace, byte shard, CancellationToken cancellationToken) =>
        _access.ReadAsync<IReadOnlyList<ListedCopy>>(async () => await ListCopiesAsync(keyspace, shard), cancellationToken);

    public ValueTask SetAsideAsync(ListedCopy copy, WallTime? asideSince, CancellationToken cancellationToken) => _access.WriteAsync(
        async () =>
        {
            try
            {
                // No sync is needed: after a power failure the copy has one of the two names, and the sweep at the next start decides again.
                await Files.RenameAsync(Layout.PathOf(copy), Layout.PathOf(copy with { AsideSince = asideSince }));
            }
            catch (IOException exception) when (FolderAccess.IsMissing(exception))
            {
                // The keeper has dropped the copy meanwhile.
            }
        },
        cancellationToken);

    public async ValueTask DropKeyspaceAsync(KeyspaceId keyspace, CancellationToken cancellationToken)
    {
        foreach (var shard in await ListShardsAsync(keyspace, cancellationToken))
        {
            await DropAsync(await ListAsync(keyspace, shard, cancellationToken), cancellationToken);
            await DeleteIfEmptyAsync(Layout.FolderOf(keyspace, shard), cancellationToken);
        }

        await DeleteIfEmptyAsync(Layout.FolderOf(keyspace), cancellationToken);
        _shards.Forget(keyspace);
    }

    public ValueTask<byte[]> ReadScrubPositionAsync(CancellationToken cancellationToken) => _access.ReadAsync(
        async () => await Files.TryReadAsync(FilePath.Join(Layout.Root, FolderLayout.ScrubName), MaxScrubPositionBytes) ?? [], cancellationToken);

    public ValueTask WriteScrubPositionAsync(byte[] position, CancellationToken cancellationToken) => _access.WriteAsync(
        async () =>
        {
            await _shards.RequireMountedAsync();
            await Files.ReplaceAsync(Layout.Root, FolderLayout.ScrubName, position);
        },
        cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _access.CloseAsync();
        await _lock.DisposeAsync();
    }

    private static async Task<FolderDisk> LockAndIdentifyAsync(FolderAccess access, DiskEnvironment environment)
    {
        var root = access.Layout.Root;
        IAsyncDisposable? folderLock = null;
        try
        {
            await DiskIdentityFile.RequireDiskOrEmptyAsync(access.Files, root);
            await access.Files.CreateDirectoryAsync(root);
            folderLock = await access.Files.LockAsync(FilePath.Join(root, FolderLayout.LockName));
            (var id, access.State.IsNew) = await DiskIdentityFile.ReadOrCreateAsync(environment, root);
            var disk = new FolderDisk(id, access, folderLock, environment);
            await disk.ReadSpaceAsync();
            folderLock = null;
            return disk;
        }
        catch (Exception exception) when (FolderAccess.IsFileError(exception))
        {
            throw new StoreException(ErrorCode.StorageFailed, $"The folder {root} cannot be used for blocks: {exception.Message}", false, exception);
        }
        finally
        {
            await (folderLock?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    private async Task<DiskSpace> ReadSpaceAsync()
    {
        await _shards.RequireMountedAsync();
        var space = await Files.GetSpaceAsync(Layout.Root);
        State.NoteSpace(space.TotalBytes, space.AvailableBytes, SpaceLevels.Blocks(_reserve.ReserveBytes(space.TotalBytes)), space.Inodes);
        return space;
    }

    private async ValueTask<CopyCondition> UseCopyAsync(CopyName copy, long bytes, Func<IFile, ValueTask<bool>> use, CancellationToken cancellationToken)
    {
        State.CountReading(bytes);
        try
        {
            return await _access.ReadAsync(OpenAndUseAsync, cancellationToken);
        }
        finally
        {
            State.CountReading(-bytes);
        }

        async Task<CopyCondition> OpenAndUseAsync()
        {
            CopyCondition condition;
            try
            {
                await using var file = await Files.OpenAsync(Layout.PathOf(copy), FileOpenMode.Read);
                condition = await use(file) ? CopyCondition.Intact : CopyCondition.Damaged;
            }
            catch (Exception exception) when (FolderAccess.IsFileError(exception) && !HandleShortage.IsReasonOf(exception))
            {
                condition = FolderAccess.IsMissing(exception) ? CopyCondition.Missing : CopyCondition.Damaged;
            }

            // A copy is at fault only if the disk as a whole still works.
            if (condition != CopyCondition.Intact)
            {
                await _shards.RequireMountedAsync();
            }

            return condition;
        }
    }

    private ValueTask<IReadOnlyList<T>> ListAsync<T>(string folder, NameParser<T> parse, CancellationToken cancellationToken) =>
        _access.ReadAsync<IReadOnlyList<T>>(
            async () =>
            {
                var names = await Files.ListAsync(folder);
                await _shards.RequireMountedAsync();
                return [.. names.Select(name => (IsOurs: parse(name, out var value), Value: value)).Where(name => name.IsOurs).Select(name => name.Value)];
            },
            cancellationToken);

    private async Task<List<ListedCopy>> ListCopiesAsync(KeyspaceId keyspace, byte shard)
    {
        var names = await Files.ListAsync(Layout.FolderOf(keyspace, shard));
        await _shards.RequireMountedAsync();
        List<ListedCopy> copies = [];
        foreach (var name in names)
        {
            if (FolderLayout.TryParseCopy(keyspace, shard, name, out var copy))
            {
                copies.Add(copy);
            }
            else if (FolderLayout.TryParseTemporary(keyspace, shard, name, out var unfinished) && !_shards.HasWriter(unfinished))
            {
                await Files.DeleteAsync(Layout.TemporaryPathOf(unfinished));
            }
        }

        return copies;
    }

    private async Task DeleteAllAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        // One file that cannot be deleted must not keep the space of the others.
        Exception? first = null;
        foreach (var path in paths)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                await Files.DeleteAsync(path);
            }
            catch (Exception exception) when (FolderAccess.IsFileError(exception))
            {
                first ??= FolderAccess.IsMissing(exception) ? null : exception;
            }
        }

        if (first is not null)
        {
            throw new IOException(first.Message, first);
        }
    }

    private ValueTask DeleteIfEmptyAsync(string folder, CancellationToken cancellationToken) => _access.WriteAsync(
        async () =>
        {
            if (await Files.ListAsync(folder) is [])
            {
                await Files.DeleteDirectoryAsync(folder);
            }
        },
        cancellationToken);

    [LoggerMessage(9101, LogLevel.Error, "The disk {Location} accepts no new blocks until it can be read again. {Reason}")]
    private static partial void LogOutage(ILogger logger, string location, string reason);

    private delegate bool NameParser<T>(string name, out T value);
}
