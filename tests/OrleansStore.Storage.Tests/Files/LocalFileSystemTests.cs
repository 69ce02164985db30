using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Files;

/// <summary>The production port, on the real disk.</summary>
public sealed class LocalFileSystemTests : IDisposable
{
    private readonly string _root = Path.Combine(Path.GetTempPath(), $"ostore-{Environment.ProcessId}-{Guid.NewGuid():N}").Replace('\\', '/');

    public LocalFileSystemTests() => Directory.CreateDirectory(_root);

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact, Trait("Category", "Unit")]
    public async Task Storage_KeepsWhatWasAcknowledged_WhenOnTheRealDisk()
    {
        var identity = StorageHost.Identity;
        var bucket = new BucketId(4);
        for (var round = 1UL; round <= 3; round++)
        {
            using var scheduler = new DedicatedThreadScheduler("log");
            var acknowledged = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var recorder = new CompletionRecorder { Completed = _ => acknowledged.TrySetResult() };
            await using var folder = await DataFolder.OpenAsync(new LocalFileSystem(), _root + "/data/dc1");
            if (folder.Identity is null)
            {
                await folder.InitializeAsync(identity);
            }

            await using var storage = await FileReplicaStorage.OpenAsync(folder, new StorageOptions(), scheduler, TimeProvider.System, recorder);
            var (log, state, _) = await storage.OpenAsync(bucket, CancellationToken.None);
            Assert.Equal(round - 1, state.LastIndex.Value);
            Assert.Equal(round > 1, state.Snapshot is not null);

            var entry = new Entry(new Term(1), new LogIndex(round), EntryType.Normal, new byte[5]);
            Assert.Equal(AppendStatus.Queued, log.TryAppend(new LogAppend { Entries = new[] { entry } }, token: round));
            await acknowledged.Task;

            // The second snapshot is large enough to bypass the page cache.
            var content = new Prng(round).NextBytes(round == 2 ? 5_000_000 : 100);
            await using var writer = await storage.Snapshots.CreateAsync(
                bucket, new Revision(round), new SnapshotMetadata(new LogIndex(round), new Term(1), GroupConfig.Create([ReplicaId.Create(1, 1)])),
                content.Length, CancellationToken.None);
            await writer.WriteAsync(content, CancellationToken.None);
            await using var reader = await storage.Snapshots.OpenAsync(await writer.CommitAsync(), CancellationToken.None);
            var (stored, length) = (new byte[content.Length + StorageOptions.SnapshotBlockBytes], 0);
            while (await reader.ReadAsync(stored.AsMemory(length), CancellationToken.None) is > 0 and var count)
            {
                length += count;
            }

            Assert.Equal(content, stored[..length]);
            Assert.Equal(DiskSpaceState.Ample, storage.Space);
        }

        Assert.Single(Directory.GetFiles(_root + "/data/dc1/snapshots/4"));
    }

    [Fact, Trait("Category", "Unit")]
    public async Task Lock_NamesTheHolder_WhenTheFolderIsInUse()
    {
        await using var folder = await DataFolder.OpenAsync(new LocalFileSystem(), _root);

        var exception = await Assert.ThrowsAsync<StoreException>(async () => await DataFolder.OpenAsync(new LocalFileSystem(), _root));

        Assert.Equal(ErrorCode.DataFolderInUse, exception.Code);
        Assert.Contains($"process {Environment.ProcessId}", exception.Message, StringComparison.Ordinal);
        await folder.DisposeAsync();
        await (await DataFolder.OpenAsync(new LocalFileSystem(), _root)).DisposeAsync();
    }

    // A lock that .NET takes is what earlier releases hold.
    [LinuxFact, Trait("Category", "Unit")]
    public async Task Lock_ExcludesAProcessOfAnEarlierRelease_AndIsExcludedByIt()
    {
        using (new FileStream(_root + "/LOCK", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None))
        {
            var refused = await Assert.ThrowsAsync<StoreException>(async () => await DataFolder.OpenAsync(new LocalFileSystem(), _root));
            Assert.Equal(ErrorCode.DataFolderInUse, refused.Code);
        }

        await using var folder = await DataFolder.OpenAsync(new LocalFileSystem(), _root);
        Assert.Throws<IOException>(() => new FileStream(_root + "/LOCK", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
    }

    [Fact, Trait("Category", "Unit")]
    public async Task Lock_ThatCannotBeTaken_IsNotToldAsInUse()
    {
        Directory.CreateDirectory(_root + "/LOCK");

        var refused = await Assert.ThrowsAsync<StoreException>(async () => await DataFolder.OpenAsync(new LocalFileSystem(), _root));

        Assert.Equal(ErrorCode.StorageFailed, refused.Code);
        Assert.Contains("cannot be locked", refused.Message, StringComparison.Ordinal);
    }

    [LinuxFact, Trait("Category", "Unit")]
    public async Task OtherUsers_MayReadNothing_AlsoOfAnExistingFolder()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        const UnixFileMode Everybody =
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead;
        Directory.CreateDirectory(_root + "/old", Everybody);
        var files = new LocalFileSystem();
        await files.CreateDirectoryAsync(_root + "/old");
        await files.CreateDirectoryAsync(_root + "/new/folder");
        await (await files.OpenAsync(_root + "/old/file", FileOpenMode.Create)).DisposeAsync();

        const UnixFileMode OwnFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        foreach (var name in new[] { "/old", "/new", "/new/folder" })
        {
            Assert.Equal(OwnFile | UnixFileMode.UserExecute, File.GetUnixFileMode(_root + name));
        }

        Assert.Equal(OwnFile, File.GetUnixFileMode(_root + "/old/file"));
    }

    [Fact, Trait("Category", "Unit")]
    public async Task File_BehavesAsThePortSays_WhenOnTheRealDisk()
    {
        var files = new LocalFileSystem();
        await files.CreateDirectoryAsync(_root + "/a/b");
        await using (var file = await files.OpenAsync(_root + "/a/b/x", FileOpenMode.Create))
        {
            await file.WriteAsync(10, new byte[] { 1, 2, 3 });
            await file.SyncAsync();
            await files.RenameAsync(_root + "/a/b/x", _root + "/a/b/y");
            await files.SyncDirectoryAsync(_root + "/a/b");
            var buffer = new byte[20];
            Assert.Equal(13, await file.ReadAsync(0, buffer));
            Assert.Equal([0, 1, 2, 3, 0], buffer[9..14]);
            await files.DeleteAsync(_root + "/a/b/y");
            await files.DeleteAsync(_root + "/a/b/y");
            Assert.Equal(13, await file.GetLengthAsync());
            await file.SetLengthAsync(11);
            Assert.Equal(1, await file.ReadAsync(10, buffer));
            Assert.Equal(0, await file.ReadAsync(11, buffer));
        }

        Assert.Empty(await files.ListAsync(_root + "/a/b"));
        Assert.Empty(await files.ListAsync(_root + "/none"));
        Assert.Equal(["b"], await files.ListAsync(_root + "/a"));
        await Assert.ThrowsAsync<FileNotFoundException>(async () => await files.OpenAsync(_root + "/a/none", FileOpenMode.Read));
        await Assert.ThrowsAsync<IOException>(async () => await files.SyncDirectoryAsync(_root + "/none"));
        Assert.InRange((await files.GetSpaceAsync(_root)).AvailableBytes, 1, long.MaxValue);
    }

    // fsync answers EINVAL for this one, and EROFS on a file system that has turned itself read-only after an error; .NET's own call hides both. What is not
    // synced must never count as durable (invariant "a failed fsync is final").
    [LinuxFact, Trait("Category", "Unit")]
    public async Task Sync_Fails_WheneverTheOperatingSystemSaysSo()
    {
        using var device = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.ReadWrite);
        RandomAccess.FlushToDisk(device);
        await using var file = new LocalFile("/dev/null", device);

        var failure = await Assert.ThrowsAsync<IOException>(async () => await file.SyncAsync());
        Assert.Contains("/dev/null", failure.Message, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Unit")]
    public async Task UncachedWrite_GoesThroughTheCache_WhenItsAlignmentIsRefused()
    {
        var data = new Prng(3).NextBytes(10_001);
        byte[] shifted = [0, .. data];
        await using (var file = await new LocalFileSystem().OpenAsync(_root + "/file", FileOpenMode.Create))
        {
            // The address of the page is odd, and the second write is not a whole page.
            file.BypassCache();
            await file.WriteAsync(NativeCache.PageBytes, shifted.AsMemory(1 + NativeCache.PageBytes, NativeCache.PageBytes));
            await file.WriteAsync(2 * NativeCache.PageBytes, data.AsMemory(2 * NativeCache.PageBytes));
            await file.WriteAsync(0, data.AsMemory(0, NativeCache.PageBytes));
        }

        Assert.Equal(data, await File.ReadAllBytesAsync(_root + "/file"));
    }

    [LinuxFact, Trait("Category", "Unit")]
    public async Task UncachedWrite_StillReportsAFullDisk_WhenTheFileHasNoDirectIO()
    {
        using var device = File.OpenHandle("/dev/full", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        await using var file = new LocalFile("/dev/full", device);
        file.BypassCache();

        await Assert.ThrowsAsync<DiskFullException>(async () => await file.WriteAsync(0, new byte[NativeCache.PageBytes]));
    }

    [Fact, Trait("Category", "Unit")]
    public async Task Opening_WaitsForAFileHandle_AndForNothingElse()
    {
        const int TooManyOpenFiles = 24;
        var tries = 0;
        Assert.Equal("open", await LocalFileSystem.WhenHandlesAreFreeAsync(() => ++tries < 3 ? throw new IOException("none left", TooManyOpenFiles) : "open"));
        Assert.Equal(3, tries);

        await Assert.ThrowsAsync<FileNotFoundException>(
            async () => await LocalFileSystem.WhenHandlesAreFreeAsync<string>(() => throw new FileNotFoundException()));
    }
}
