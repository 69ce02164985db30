using Microsoft.Extensions.Time.Testing;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Tests.Blocks;

[Trait("Category", "Unit")]
public sealed class BlockPoolTests : IDisposable
{
    private const int Size = TestBlocks.Frame;

    private readonly FakeTimeProvider _time = new();
    private readonly BlockPool _pool;

    // 16 frames for uploads, 8 for reads and 8 for hops.
    public BlockPoolTests() => _pool = new BlockPool(32 * Size, _time);

    public void Dispose() => _pool.Dispose();

    [Theory]
    [InlineData(512L << 20, 64L << 20)]
    [InlineData(long.MaxValue, 256L << 20)]
    public void Capacity_IsAtMostAnEighthOfTheLimit(long limit, long capacity) => Assert.Equal(capacity, BlockPool.CapacityFor(limit));

    [Fact]
    public void Shares_DoNotTakeFromEachOther() =>
        Assert.Equal((16, 8, 8), (RentAll(PoolShare.Upload).Count, RentAll(PoolShare.Read).Count, RentAll(PoolShare.Hop).Count));

    [Fact]
    public void ReadAhead_LeavesHalfOfTheShare()
    {
        Assert.Equal(4, Enumerable.Range(0, 8).Count(_ => _pool.TryRentSpare(PoolShare.Read) is not null));
        Assert.Equal(4, RentAll(PoolShare.Read).Count);
    }

    [Fact]
    public async Task Waiters_AreServedInOrder_AndLoseNoFrame_WhenOthersGiveUp()
    {
        var held = RentAll(PoolShare.Read);
        using var cancellation = new CancellationTokenSource();
        var cancelled = _pool.RentAsync(PoolShare.Read, cancellation.Token).AsTask();
        var served = _pool.RentAsync(PoolShare.Read, CancellationToken.None).AsTask();
        var late = _pool.RentAsync(PoolShare.Read, CancellationToken.None).AsTask();

        await cancellation.CancelAsync();
        held[0].Dispose();
        _time.Advance(_pool.RentTimeout);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Same(held[0], await served);
        Assert.Equal(ErrorCode.Throttled, (await Assert.ThrowsAsync<StoreException>(() => late)).Code);
        held.ForEach(static frame => frame.Dispose());
        Assert.Equal(0, _pool.UsedBytesOf(PoolShare.Read));
    }

    [Fact]
    public void Block_KeepsItsFrames_UntilItsLastOwnerIsDone()
    {
        var block = TestBlocks.Encode(_pool, new byte[Size + 1]).Retain();

        block.Dispose();
        Assert.Equal(2 * Size, _pool.UsedBytesOf(PoolShare.Upload));
        block.Dispose();
        Assert.Equal(0, _pool.UsedBytesOf(PoolShare.Upload));
    }

    [Fact]
    public void IdlePool_GivesItsMemoryBack()
    {
        Assert.Equal(0, _pool.IdleBytes);
        RentAll(PoolShare.Hop).ForEach(static frame => frame.Dispose());
        Assert.Equal(8 * Size, _pool.IdleBytes);

        _time.Advance(TimeSpan.FromSeconds(20));

        Assert.Equal(0, _pool.IdleBytes);
    }

    [Fact]
    public async Task FullestBlock_IsClosedEarly_WhenMemoryRunsShort()
    {
        using var full = Begin();
        using var small = Begin();
        TestBlocks.Fill(full, new byte[(6 * Size) + 1]);
        TestBlocks.Fill(small, new byte[(2 * Size) + 1]);

        Assert.True((await full.GetMemoryAsync(CancellationToken.None)).IsEmpty);
        Assert.False((await small.GetMemoryAsync(CancellationToken.None)).IsEmpty);
    }

    [Fact]
    public async Task Block_IsClosed_WhenNoFrameComesBackSoon()
    {
        using var builder = Begin();
        TestBlocks.Fill(builder, new byte[Size]);
        RentAll(PoolShare.Upload);

        var space = builder.GetMemoryAsync(CancellationToken.None).AsTask();
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.True((await space).IsEmpty);
    }

    [Fact]
    public void NewUpload_IsThrottled_OnlyWhileStalledUploadsHoldAllFrames()
    {
        var stalled = Enumerable.Range(0, 16).Select(_ => Begin()).ToList();
        stalled.ForEach(static builder => TestBlocks.Fill(builder, [1]));
        Assert.Equal(ErrorCode.Throttled, Assert.Throws<StoreException>(() => _pool.ThrowIfExhausted(PoolShare.Upload)).Code);

        // The frame of a closed block comes back soon, so it is worth waiting for.
        using var closed = stalled[0].Seal();
        _pool.ThrowIfExhausted(PoolShare.Upload);
    }

    [Fact]
    public async Task Seal_ReleasesAFrameThatReceivedNoByte()
    {
        using var builder = Begin();
        TestBlocks.Fill(builder, new byte[Size]);
        await builder.GetMemoryAsync(CancellationToken.None);

        using var block = builder.Seal();

        Assert.Equal((1, Size, 16), (block.Frames.Length, _pool.UsedBytesOf(PoolShare.Upload), _pool.UnclaimedUploadFrames));
    }

    [Theory]
    [InlineData(5 * 1024)]
    [InlineData(7 * Size)]
    public void Encoding_AllocatesNoBuffers_OnceThePoolIsWarm(int length)
    {
        var plain = TestBlocks.Text(length);

        // The runtime sometimes allocates on this thread too, so the cheapest round counts.
        var least = Enumerable.Range(0, 5).Min(_ =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            TestBlocks.Encode(_pool, plain).Dispose();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        });

        Assert.InRange(least, 0, 2048);
    }

    private BlockBuilder Begin() => new(_pool, new BlockId(1), FileLimits.MaxBlockBytes, compress: false, encrypt: false);

    private List<Frame> RentAll(PoolShare share) => [.. Enumerable.Range(0, 100).Select(_ => _pool.TryRent(share)).OfType<Frame>()];
}
