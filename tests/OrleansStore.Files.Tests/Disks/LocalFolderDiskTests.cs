using OrleansStore.Files.Disks;
using OrleansStore.Files.Tests.Blocks;
using OrleansStore.Storage.Files;
using static OrleansStore.Files.Tests.Disks.DiskContract;

namespace OrleansStore.Files.Tests.Disks;

/// <summary>The folder disk on the real file system, with its own threads.</summary>
[Trait("Category", "Integration")]
public sealed class LocalFolderDiskTests : IAsyncLifetime
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly string _root = Directory.CreateTempSubdirectory("ostore-disk").FullName.Replace('\\', '/');
    private FolderDisk _disk = null!;

    public async Task InitializeAsync() => _disk = await FolderDisk.OpenAsync($"{_root}/blocks/", EnvironmentOf(new LocalFileSystem()), None);

    public async Task DisposeAsync()
    {
        await _disk.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public Task Disk_StoresReadsAndDrops() => StoresReadsAndDropsAsync(_disk);

    [Fact]
    public Task Disk_ListsAndSetsAside() => ListsAndSetsAsideAsync(_disk);

    [Fact]
    public Task Disk_MovesADamagedCopyAsItIs() => MovesADamagedCopyAsItIsAsync(_disk);

    [Theory]
    [InlineData(1 << 20, 1)]
    [InlineData(3_000_001, 7)]
    [InlineData(FileLimits.MaxBlockBytes, 1000)]
    public async Task UncachedCopy_HasTheBytesOfACachedOne_HoweverItsFramesArrive(int length, int maxFramesAtOnce)
    {
        using var pool = NewPool();
        using var block = TestBlocks.Encode(pool, [.. TestBlocks.Text(300_000), .. TestBlocks.Noise(length - 300_000)]);
        var (layout, random) = (new FolderLayout($"{_root}/blocks"), new Random(length));
        await _disk.StoreAsync(NameOf(1), block, None);

        await using (var writer = _disk.BeginCopy(NameOf(2), block.Shape, isCached: false))
        {
            var rest = block.Frames;
            for (int count; (count = 1 + random.Next(maxFramesAtOnce)) < rest.Length; rest = rest[count..])
            {
                await writer.WriteAsync(rest[..count], None);
            }

            await writer.CommitAsync(rest, None);
        }

        Assert.Equal(await File.ReadAllBytesAsync(layout.PathOf(NameOf(1))), await File.ReadAllBytesAsync(layout.PathOf(NameOf(2))));
    }

    [Fact]
    public async Task ManyWriters_AllSucceed()
    {
        using var pool = NewPool();
        using var block = TestBlocks.Encode(pool, TestBlocks.Noise(5000));

        await Task.WhenAll(Enumerable.Range(1, 40).Select(copy => _disk.StoreAsync(NameOf((ulong)copy), block, None).AsTask()));

        Assert.Equal(40, (await _disk.ListAsync(KeyspaceId.Default, 0xab, None)).Count);
    }

    [Fact]
    public async Task FileOperations_RunOutsideTheThreadPool_AndTheCallerReturnsToIt()
    {
        var access = new FolderAccess(_root, EnvironmentOf(new LocalFileSystem()));

        var (inside, after) = await Task.Run(async () =>
            (await access.ReadAsync(static () => Task.FromResult(Thread.CurrentThread.IsThreadPoolThread), None), Thread.CurrentThread.IsThreadPoolThread));

        Assert.Equal((false, true), (inside, after));
    }

    // HDFS-16316: a block file was replaced by something that is not a regular file.
    [Fact]
    public async Task Copy_IsDamaged_AndDoesNotBlockDeletes_WhenItIsAFolder()
    {
        using var pool = NewPool();
        using var block = TestBlocks.Encode(pool, [1]);
        await _disk.StoreAsync(NameOf(2), block, None);
        Directory.CreateDirectory(new FolderLayout($"{_root}/blocks").PathOf(NameOf(1)));

        Assert.Equal(CopyCondition.Damaged, await _disk.VerifyAsync(NameOf(1), block.Shape, None));
        await Assert.ThrowsAsync<StoreException>(async () => await _disk.DropAsync(NameOf(1).Home, [NameOf(1).Id, NameOf(2).Id], None));
        Assert.Equal(CopyCondition.Missing, await _disk.VerifyAsync(NameOf(2), block.Shape, None));
    }

    [Fact]
    public async Task Store_CreatesTheFoldersAgain_WhenTheyWereDeleted()
    {
        using var pool = NewPool();
        using var block = TestBlocks.Encode(pool, [1]);
        await _disk.StoreAsync(NameOf(1), block, None);
        Directory.Delete($"{_root}/blocks/0", recursive: true);

        await _disk.StoreAsync(NameOf(2), block, None);

        Assert.Equal([new ListedCopy(NameOf(2))], await _disk.ListAsync(KeyspaceId.Default, 0xab, None));
    }

    [Fact]
    public async Task Open_NamesTheFolder_WhenItIsAFile()
    {
        await File.WriteAllTextAsync($"{_root}/file", "text");

        var refusal = await Assert.ThrowsAsync<StoreException>(
            async () => await FolderDisk.OpenAsync($"{_root}/file", EnvironmentOf(new LocalFileSystem()), None));

        Assert.StartsWith($"The folder {_root}/file cannot be used for blocks", refusal.Message, StringComparison.Ordinal);
    }
}
