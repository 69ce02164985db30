using System.Text;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;
using OrleansStore.Files.Tests.Blocks;
using OrleansStore.Storage.Testing;
using static OrleansStore.Files.Tests.Disks.DiskContract;

namespace OrleansStore.Files.Tests.Disks;

/// <summary>The folder disk on a simulated file system and one thread. A test fails if the disk leaves that thread.</summary>
[Trait("Category", "Durability")]
public sealed class FolderDiskTests : IDisposable
{
    private const string Root = "data/blocks";
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly FolderLayout Layout = new(Root);

    private readonly PumpScheduler _scheduler = new();
    private readonly BlockPool _pool = NewPool();
    private readonly EncodedBlock _block;
    private MemoryDisk _files = new(1);

    public FolderDiskTests() => _block = TestBlocks.Encode(_pool, TestBlocks.Text(3 * TestBlocks.Frame));

    public void Dispose() => _pool.Dispose();

    [Fact]
    public void Folder_HasGoldenNamesAndBytes() => Run(async disk =>
    {
        using var block = TestBlocks.Encode(_pool, "hello"u8, id: 0x0102030405060708);
        await disk.StoreAsync(NameOf(0xf00d, keyspace: 12), block, None);

        Assert.Equal(
            "4f53424b010001000807060504030201050000001c00000029000000f119dcbd0101040068656c6c6f",
            Convert.ToHexStringLower(_files.Content($"{Root}/12/ab/ab0000000000000000000000000000c0.000000000000f00d-1000")));
        Assert.Equal(
            "{\n  \"formatVersion\": 1,\n  \"storeId\": \"0000000000000000000000000005107e\",\n  \"diskId\": \"00000000000000d1\",\n"
            + "  \"checksum\": \"0c423f69\"\n}\n",
            Encoding.UTF8.GetString(DiskIdentityFile.Encode(Store, new DiskId(0xd1))));
    });

    [Theory]
    [InlineData(CrashLoss.All, false)]
    [InlineData(CrashLoss.All, true)]
    [InlineData(CrashLoss.Random, false)]
    [InlineData(CrashLoss.Nothing, false)]
    public void AnsweredCopies_Survive_AndNoCopyIsPartial_WhenPowerFailsAtAnyStep(CrashLoss loss, bool isKilledFirst) => _scheduler.Run(async () =>
    {
        CopyName[] copies = [NameOf(1), NameOf(2), NameOf(3, keyspace: 4)];
        for (var (step, isDone) = (1, false); !isDone; step++)
        {
            _files = new MemoryDisk((ulong)step) { CrashAt = step };
            List<(DiskId Disk, CopyName Copy)> answered = [];
            isDone = await TryStoreAllAsync(copies, answered);
            if (isKilledFirst)
            {
                // The next process finds files and folders that exist but are not durable.
                _files.KillProcess();
                Assert.True(await TryStoreAllAsync([NameOf(5), NameOf(6, keyspace: 4)], answered));
            }

            _files.Crash(loss);
            await using var disk = await OpenAsync(seed: 99);
            List<ListedCopy> listed = [.. await disk.ListAsync(new KeyspaceId(0), 0xab, None), .. await disk.ListAsync(new KeyspaceId(4), 0xab, None)];
            Assert.Empty(answered.Except(listed.Select(copy => (disk.Id, copy.Name))));
            foreach (var copy in listed)
            {
                Assert.Equal(CopyCondition.Intact, await disk.VerifyAsync(copy.Name, _block.Shape, None));
            }

            Assert.DoesNotContain(_files.Files(), static file => file.Path.EndsWith(".tmp", StringComparison.Ordinal));
        }
    });

    [Fact]
    public void Writers_ShareTheSyncOfTheirFolder_ButNotOneThatHasBegun() => Run(async disk =>
    {
        await disk.StoreAsync(NameOf(0), _block, None);
        var (syncs, renames, firstSync) = (0, 0, new TaskCompletionSource());
        _files.Latency = operation =>
        {
            renames += operation.Kind == DiskOperationKind.Rename ? 1 : 0;
            return operation.Kind == DiskOperationKind.SyncDirectory && ++syncs == 1 ? new ValueTask(firstSync.Task) : default;
        };

        var writes = Enumerable.Range(1, 10).Select(copy => disk.StoreAsync(NameOf((ulong)copy), _block, None).AsTask()).ToList();
        while (renames < 10)
        {
            await Task.Yield();
        }

        firstSync.SetResult();
        await Task.WhenAll(writes);
        Assert.Equal(2, syncs);
    });

    [Theory]
    [InlineData(DiskOperationKind.Write)]
    [InlineData(DiskOperationKind.Sync)]
    [InlineData(DiskOperationKind.SyncDirectory)]
    public void Disk_ReportsAFailure_AndKeepsServingReads_WhenAWriteOrSyncFails(DiskOperationKind kind) => Run(async disk =>
    {
        await disk.StoreAsync(NameOf(1), _block, None);
        _files.Fails = operation => operation.Kind == kind;
        Assert.Equal(ErrorCode.Unavailable, await RefusalAsync(disk, 2));
        _files.Fails = null;

        Assert.Equal(ErrorCode.Unavailable, await RefusalAsync(disk, 3));
        Assert.True(disk.Report() is { HasFailed: true, AcceptsCopies: false, BusyBytes: 0 });
        Assert.Equal(CopyCondition.Intact, await disk.VerifyAsync(NameOf(1), _block.Shape, None));
    });

    [Fact]
    public void Disk_DoesNotFail_WhenItRunsOutOfInodesOrHandles() => Run(async disk =>
    {
        await disk.StoreAsync(NameOf(1), _block, None);
        _files.LacksRoom = static operation => operation.Kind == DiskOperationKind.Write;
        Assert.Equal(ErrorCode.DiskFull, await RefusalAsync(disk, 2));
        (_files.LacksRoom, _files.IsOutOfHandles) = (null, true);
        Assert.Equal(ErrorCode.Unavailable, await RefusalAsync(disk, 3));
        await Assert.ThrowsAsync<StoreException>(async () => await disk.VerifyAsync(NameOf(1), _block.Shape, None));
        _files.IsOutOfHandles = false;

        await disk.StoreAsync(NameOf(4), _block, None);
        Assert.Equal(3, _files.Files().Count);
    });

    [Fact]
    public void Disk_RefusesCopies_AtTwiceTheReserve_AndCountsThoseUnderWay() => Run(async disk =>
    {
        _files.CapacityBytes = _files.UsedBytes + (2 << 20) + _block.Shape.MaxEncodedBytes;
        await disk.MeasureAsync(None);
        await using (disk.BeginCopy(NameOf(1), _block.Shape))
        {
            Assert.Equal(ErrorCode.DiskFull, await RefusalAsync(disk, 2));
            Assert.True(disk.Report() is { AcceptsCopies: false, FreeBytes: 0 });
        }

        await disk.StoreAsync(NameOf(2), _block, None);
        Assert.Equal(ErrorCode.DiskFull, await RefusalAsync(disk, 3));
    });

    [Fact]
    public void Damage_IsFound_AndSparesTheOtherFrames() => Run(async disk =>
    {
        await disk.StoreAsync(NameOf(1), _block, None);
        var (path, random) = (Layout.PathOf(NameOf(1)), new Prng(3));
        var bytes = _files.Content(path);
        foreach (var bit in Enumerable.Range(0, 36 * 8).Concat(Enumerable.Range(0, 30).Select(_ => random.Next(bytes.Length * 8))))
        {
            _files.FlipBit(path, bit);
            Assert.Equal(CopyCondition.Damaged, await disk.VerifyAsync(NameOf(1), _block.Shape, None));
            if (bit % 7 == 0)
            {
                Assert.Contains("+", await disk.CheckFramesAsync(NameOf(1), _block.Shape), StringComparison.Ordinal);
            }

            _files.FlipBit(path, bit);
        }

        foreach (var (changed, intact) in ((byte[], int)[])[([], 0), (bytes[..26], 0), (bytes[..^1], 2), ([.. bytes, 0], 3), (new byte[bytes.Length], 0)])
        {
            _files.Put(path, changed);
            Assert.Equal(CopyCondition.Damaged, await disk.VerifyAsync(NameOf(1), _block.Shape, None));
            Assert.Equal(intact, (await disk.CheckFramesAsync(NameOf(1), _block.Shape))!.Count(static mark => mark == '+'));
        }
    });

    [Fact]
    public void UnreadableSector_CostsOnlyItsFrame() => Run(async disk =>
    {
        await disk.StoreAsync(NameOf(1), _block, None);
        var frameReads = 0;
        _files.Fails = operation => operation.Bytes > 100 && ++frameReads == 2;

        Assert.Equal("+-+", await disk.CheckFramesAsync(NameOf(1), _block.Shape));
    });

    // HDFS-16985: a volume that was away for a moment made its replicas count as lost.
    [Fact]
    public void Disk_SaysNothingAboutCopies_AndCreatesNothing_WhileItIsNotMounted() => Run(async disk =>
    {
        await disk.StoreAsync(NameOf(1), _block, None);
        await _files.RenameAsync(Root, "data/away");
        await _files.CreateDirectoryAsync(Root);

        await Assert.ThrowsAsync<StoreException>(async () => await disk.VerifyAsync(NameOf(1), _block.Shape, None));
        await Assert.ThrowsAsync<StoreException>(async () => await disk.ListAsync(KeyspaceId.Default, 0xab, None));
        Assert.Equal(ErrorCode.Unavailable, await RefusalAsync(disk, 2));
        await disk.MeasureAsync(None);
        Assert.True(disk.Report() is { AcceptsCopies: false, HasFailed: false, IsReachable: false });
        Assert.Empty(await _files.ListAsync(Root));

        await _files.DeleteDirectoryAsync(Root);
        await _files.RenameAsync("data/away", Root);
        await disk.MeasureAsync(None);
        await disk.StoreAsync(NameOf(2), _block, None);
    });

    [Fact]
    public void Listing_LeavesForeignFilesAndRunningWritersAlone() => Run(async disk =>
    {
        var path = Layout.PathOf(NameOf(1));
        string[] foreign = [$"{path}.bak", $"{path}.aside-05", $"{Root}/0/ab/notes.tmp", $"{Root}/0/ab/{NameOf(1, shard: 1)}", $"{Root}/00/ab/x"];
        Array.ForEach(foreign, file => _files.Put(file, [1]));
        await using var writer = disk.BeginCopy(NameOf(2), _block.Shape);
        await writer.WriteAsync(_block.Frames, None);

        Assert.Empty(await disk.ListAsync(KeyspaceId.Default, 0xab, None));
        Assert.Equal(ErrorCode.Unavailable, await RefusalAsync(disk, 2));
        await writer.CommitAsync(default, None);
        await disk.DropKeyspaceAsync(KeyspaceId.Default, None);

        Assert.Equal([$"{Root}/disk.json"], _files.Files().Select(static file => file.Path).Except(foreign));
        Assert.Equal(foreign.Length + 1, _files.Files().Count);
    });

    [Fact]
    public void Open_KeepsTheId_AndRefusesAFolderThatIsInUseOrForeign() => _scheduler.Run(async () =>
    {
        _files.Put($"{Root}/lost+found/x", []);
        var first = await OpenAsync();
        Assert.Equal(ErrorCode.DataFolderInUse, (await Assert.ThrowsAsync<StoreException>(async () => await OpenAsync())).Code);
        await first.DisposeAsync();

        var other = await Assert.ThrowsAsync<StoreException>(async () => await OpenAsync(store: new StoreId(2)));
        Assert.Equal(ErrorCode.IdentityMismatch, other.Code);
        await using (var again = await OpenAsync(seed: 2))
        {
            Assert.Equal(first.Id, again.Id);
            await again.StoreAsync(NameOf(1), _block, None);
        }

        await _files.DeleteAsync($"{Root}/disk.json");
        Assert.Contains("is not empty", (await Assert.ThrowsAsync<StoreException>(async () => await OpenAsync())).Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Identity_IsNeverMisread_WhenABitFlips_AndSurvivesAWindowsEditor()
    {
        var identity = (Store, new DiskId(0xd1));
        var bytes = DiskIdentityFile.Encode(identity.Store, identity.Item2);
        byte[] edited = [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(bytes).ReplaceLineEndings("\r\n"))];
        Assert.Equal(identity, DiskIdentityFile.Decode("disk.json", edited));
        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            var read = identity;
            Assert.True(Record.Exception(() => read = DiskIdentityFile.Decode("disk.json", bytes)) is null or CorruptionException or StoreException);
            Assert.Equal(identity, read);
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
        }
    }

    private void Run(Func<FolderDisk, Task> test) => _scheduler.Run(async () =>
    {
        await using var disk = await OpenAsync();
        await test(disk);
    });

    private ValueTask<FolderDisk> OpenAsync(ulong seed = 1, StoreId? store = null) =>
        FolderDisk.OpenAsync(Root, EnvironmentOf(_files, seed) with { Scheduler = _scheduler, Store = store ?? Store }, None);

    private async Task<ErrorCode> RefusalAsync(FolderDisk disk, ulong copy) =>
        (await Assert.ThrowsAsync<StoreException>(async () => await disk.StoreAsync(NameOf(copy), _block, None))).Code;

    private async Task<bool> TryStoreAllAsync(CopyName[] copies, List<(DiskId, CopyName)> answered)
    {
        try
        {
            await using var disk = await OpenAsync();
            foreach (var copy in copies)
            {
                await disk.StoreAsync(copy, _block, None);
                answered.Add((disk.Id, copy));
            }

            return true;
        }
        catch (StoreException failure) when (failure.InnerException is DiskCrashedException)
        {
            return false;
        }
    }
}
