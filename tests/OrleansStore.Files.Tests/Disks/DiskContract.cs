using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;
using OrleansStore.Files.Tests.Blocks;
using OrleansStore.Storage;
using OrleansStore.Storage.Files;

namespace OrleansStore.Files.Tests.Disks;

/// <summary>The behavior that every kind of disk must have, and the means to test it.</summary>
internal static class DiskContract
{
    public static readonly StoreId Store = new(0x5107E);

    private static readonly CancellationToken None = CancellationToken.None;

    public static DiskEnvironment EnvironmentOf(IFileSystem files, ulong seed = 1) =>
        new(Store, files, TimeProvider.System, new SplitMix64(seed), NullLogger.Instance)
        {
            Storage = new StorageOptions { ReservePercent = 0, MinReserveBytes = 1 << 20, MaxReservePercent = 100 },
        };

    public static BlockPool NewPool() => new(BlockPool.DefaultCapacityBytes, new FakeTimeProvider());

    public static CopyName NameOf(ulong copy, uint keyspace = 0, byte shard = 0xab) =>
        new(new BlockHome(new KeyspaceId(keyspace), new ContentId(new UInt128((ulong)shard << 56, 0xc0))), new CopyId(copy, new WallTime(0x1000)));

    public static DiskReport Report(this IDisk disk) => disk.State.Describe(new DiskReport(disk.Id, default, "silo") { IsReachable = true });

    /// <summary>Returns + for each intact frame and - for each damaged one; null if the copy is missing.</summary>
    public static async Task<string?> CheckFramesAsync(this IDisk disk, CopyName copy, BlockShape block, int first = 0)
    {
        using var pool = NewPool();
        Frame[] frames = [.. Enumerable.Range(first, block.FrameCount - first).Select(_ => pool.TryRent(PoolShare.Read)!)];
        return await disk.ReadAsync(copy, block, first, frames, None)
            ? string.Concat(frames.Select((frame, i) => FrameFormat.IsIntact(frame.Bytes.Span, block, first + i) ? '+' : '-'))
            : null;
    }

    public static async Task StoresReadsAndDropsAsync(IDisk disk)
    {
        using var pool = NewPool();
        using var block = TestBlocks.Encode(pool, [.. TestBlocks.Text(100_000), .. TestBlocks.Noise(100_000)], encrypt: true);
        var (kept, dropped) = (NameOf(1), NameOf(ulong.MaxValue));
        using var plain = TestBlocks.Encode(pool, TestBlocks.Noise(1000));
        await disk.StoreAsync(dropped, plain, None);
        Assert.InRange(await disk.MeasurePlaintextAsync(new ListedCopy(dropped), None), 1000, 1100);
        await disk.DropAsync([new ListedCopy(dropped)], None);
        Assert.Equal(0, await disk.MeasurePlaintextAsync(new ListedCopy(dropped), None));
        await disk.StoreAsync(dropped, block, None);
        Assert.Equal(0, await disk.MeasurePlaintextAsync(new ListedCopy(dropped), None));
        await using (var writer = disk.BeginCopy(kept, block.Shape))
        {
            await writer.WriteAsync(block.Frames[..1], None);
            await writer.WriteAsync(block.Frames[1..], None);
            Assert.InRange(disk.Report().BusyBytes, 200_000, 201_000);
            await writer.CommitAsync(default, None);
        }

        await disk.DropAsync(dropped.Home, [dropped.Id, NameOf(3).Id], None);
        await disk.DropAsync(NameOf(1, keyspace: 9).Home, [kept.Id], None);

        Assert.Equal("++", await disk.CheckFramesAsync(kept, block.Shape, first: 2));
        Assert.Equal(CopyCondition.Intact, await disk.VerifyAsync(kept, block.Shape, None));
        Assert.Equal(CopyCondition.Damaged, await disk.VerifyAsync(kept, block.Shape with { Id = new BlockId(8) }, None));
        Assert.Null(await disk.CheckFramesAsync(dropped, block.Shape));
        Assert.Equal(CopyCondition.Missing, await disk.VerifyAsync(dropped, block.Shape, None));
        Assert.Equal(0, disk.Report().BusyBytes);
    }

    public static async Task ListsAndSetsAsideAsync(IDisk disk)
    {
        using var pool = NewPool();
        using var block = TestBlocks.Encode(pool, TestBlocks.Text(70_000));
        var (copy, last, other) = (NameOf(1), NameOf(2, shard: 0xff), NameOf(3, keyspace: 12));
        foreach (var name in (CopyName[])[copy, last, other])
        {
            await disk.StoreAsync(name, block, None);
        }

        await using (var abandoned = disk.BeginCopy(NameOf(4), block.Shape))
        {
            await abandoned.WriteAsync(block.Frames, None);
        }

        Assert.Equal([KeyspaceId.Default, other.Home.Keyspace], await disk.ListKeyspacesAsync(None));
        Assert.Equal([0xab, 0xff], await disk.ListShardsAsync(KeyspaceId.Default, None));
        Assert.Equal([new ListedCopy(last)], await disk.ListAsync(KeyspaceId.Default, 0xff, None));

        var aside = new ListedCopy(copy, new WallTime(5000));
        await disk.SetAsideAsync(new ListedCopy(copy), aside.AsideSince, None);
        await disk.SetAsideAsync(new ListedCopy(NameOf(5)), aside.AsideSince, None);
        Assert.Equal([aside], await disk.ListAsync(KeyspaceId.Default, copy.Shard, None));
        Assert.Null(await disk.CheckFramesAsync(copy, block.Shape));
        await disk.SetAsideAsync(aside, null, None);
        Assert.Equal(CopyCondition.Intact, await disk.VerifyAsync(copy, block.Shape, None));

        await disk.DropKeyspaceAsync(KeyspaceId.Default, None);
        Assert.Equal([other.Home.Keyspace], await disk.ListKeyspacesAsync(None));
        await disk.StoreAsync(copy, block, None);
        await disk.SetAsideAsync(new ListedCopy(copy), aside.AsideSince, None);
        await disk.DropAsync([aside], None);
        Assert.Empty(await disk.ListAsync(KeyspaceId.Default, copy.Shard, None));

        Assert.Empty(await disk.ReadScrubPositionAsync(None));
        await disk.WriteScrubPositionAsync([1, 2, 3], None);
        Assert.Equal("010203", Convert.ToHexString(await disk.ReadScrubPositionAsync(None)));
    }

    public static async Task MovesADamagedCopyAsItIsAsync(IDisk disk)
    {
        using var pool = NewPool();
        using var block = TestBlocks.Encode(pool, TestBlocks.Text(3 * TestBlocks.Frame));
        using var unreadable = pool.TryRent(PoolShare.Hop)!;
        await using (var writer = disk.BeginCopy(NameOf(1), block.Shape))
        {
            await Assert.ThrowsAsync<ArgumentException>(async () => await writer.CommitAsync(block.Frames[..2], None));
            await writer.CommitAsync(new[] { block.Frames.Span[0], unreadable, block.Frames.Span[2] }, None);
        }

        Assert.Equal("+-+", await disk.CheckFramesAsync(NameOf(1), block.Shape));
        Assert.Equal(CopyCondition.Damaged, await disk.VerifyAsync(NameOf(1), block.Shape, None));
    }
}
