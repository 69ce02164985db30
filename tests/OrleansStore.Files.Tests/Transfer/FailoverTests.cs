using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Copies;
using OrleansStore.Service.Peers;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Testing.ClusterCalls;

namespace OrleansStore.Files.Tests.Transfer;

[Trait("Category", "Simulation")]
public sealed class FailoverTests : IDisposable
{
    private const int Frame = 64 << 10;

    private readonly VirtualCluster _cluster = new(new ClusterSettings { BucketCount = 1 });
    private readonly byte[] _bytes = RandomBytes((20 * Frame) + 9000);
    private readonly BlockHome _home;
    private readonly BlockRecord _block;

    public FailoverTests() => (_home, _block) = _cluster.StoreBlock(_bytes);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void AnyRange_IsRead_FromALocalOrARemoteCopy()
    {
        var (random, remote) = (new SplitMix64(5), _block with { Copies = [_block.CopyIn(2)] });
        Range[] edges = [0..1, (Frame - 1)..(Frame + 1), Frame..(2 * Frame), ^1.., (15 * Frame)..((17 * Frame) + 1)];
        var drawn = Enumerable.Range(0, 10).Select(_ => random.Next(_bytes.Length)).Select(start => start..(start + 1 + random.Next(_bytes.Length - start)));

        foreach (var range in edges.Concat(drawn))
        {
            Assert.True(_bytes.AsSpan(range).SequenceEqual(_cluster.ReadBlock(1, _home, _block, range: range)), $"{range}");
            Assert.Equal(0, _cluster.TransfersOf(3).Metrics.Served.Value);
            Assert.True(_bytes.AsSpan(range).SequenceEqual(_cluster.ReadBlock(1, _home, remote, range: range)), $"{range}");
        }

        _cluster.AssertClean();
    }

    [Fact]
    public void Read_CombinesCopiesThatAreDamagedInDifferentFrames()
    {
        foreach (var (datacenter, frame) in new[] { (1, 1), (2, 3), (3, 5), (1, 7), (2, 7), (3, 19), (2, 20) })
        {
            _cluster.Damage(_block.CopyIn(datacenter), frame);
        }

        List<BlockCopy> damaged = [];

        Assert.Equal(_bytes, _cluster.ReadBlock(1, _home, _block, damaged));

        Assert.Contains(_block.CopyIn(1), damaged);
        Assert.Distinct(damaged);
        Assert.InRange(_cluster.TransfersOf(1).Metrics.Failovers.Value, 3, 7);
        _cluster.AssertClean();
    }

    [Fact]
    public void FrameThatIsDamagedEverywhere_FailsTheRead_ButOnlyAnUnreachableCopyMakesItTransient()
    {
        _cluster.Damage(_block.CopyIn(1), 4);
        _cluster.Damage(_block.CopyIn(2), 4);
        _cluster.Kill(3, CrashLoss.Nothing);
        Assert.Equal(ErrorCode.Unavailable, Assert.Throws<StoreException>(() => _cluster.ReadBlock(1, _home, _block)).Code);

        _cluster.Restart(3);
        _cluster.RunUntil(() => _cluster[1].Uplink.Links.StateOf(VirtualCluster.IdOf(3)) == LinkState.Up);
        Assert.Equal(_bytes, _cluster.ReadBlock(1, _home, _block));

        _cluster.Damage(_block.CopyIn(3), 4);
        var failure = Assert.Throws<StoreException>(() => _cluster.ReadBlock(1, _home, _block));
        Assert.Equal((ErrorCode.FileDamaged, false), (failure.Code, failure.IsTransient));
        Assert.Equal(_bytes[(5 * Frame)..], _cluster.ReadBlock(1, _home, _block, range: (5 * Frame)..));
        _cluster.AssertClean();
    }

    [Fact]
    public void WritesAndReads_OutlastAShortLossOfAllLinks()
    {
        _cluster.World.RunFor(TimeSpan.FromSeconds(4));
        _cluster.Cut(1);
        _cluster.Begin(1, async () =>
        {
            await Task.Delay(TimeSpan.FromSeconds(2), _cluster.ProcessOf(1).Time);
            _cluster.Heal(1);
            return true;
        });
        var began = _cluster.Now;
        var read = _cluster.Begin(1, () => _cluster.ReadBlockAsync(1, _home, _block with { Copies = [_block.CopyIn(2)] }));

        Assert.InRange(_cluster.StoreBlock(_bytes).Block.Copies.Length, 2, 3);

        Assert.Equal(_bytes, _cluster.Finish(read));
        Assert.InRange((_cluster.Now - began).TotalSeconds, 2, 6);
        _cluster.AssertClean();
    }

    [Fact]
    public void Read_ReportsMissingCopies()
    {
        var disks = _cluster[1].Files.Runtime.Disks;
        foreach (var copy in new[] { _block.CopyIn(1), _block.CopyIn(2) })
        {
            _cluster.Run(1, async () => await disks.DropAsync(_home, copy.Disk, [copy.Id], CancellationToken.None));
        }

        List<BlockCopy> damaged = [];
        var lost = _block with { Copies = _block.Copies.Remove(_block.CopyIn(3)) };

        Assert.Equal(ErrorCode.FileDamaged, Assert.Throws<StoreException>(() => _cluster.ReadBlock(1, _home, lost, damaged)).Code);
        Assert.Equal([_block.CopyIn(1), _block.CopyIn(2)], damaged);
        Assert.Equal(_bytes, _cluster.ReadBlock(1, _home, _block));
    }

    // MinIO 10707: a server that has gone silent must cost its timeout once, and not in every read.
    [Fact]
    public void Read_LeavesAHangingDiskAfterASecond_AndAvoidsItAfterwards()
    {
        var (clock, began) = (_cluster.ProcessOf(1).Time, _cluster.Now);
        _cluster.DiskOf(1).Latency = call =>
            call.Path.EndsWith($".{_block.CopyIn(1).Id}", StringComparison.Ordinal) ? new ValueTask(Task.Delay(TimeSpan.FromSeconds(5), clock)) : default;
        List<BlockCopy> damaged = [];

        Assert.Equal(_bytes, _cluster.ReadBlock(1, _home, _block, damaged));
        Assert.InRange((_cluster.Now - began).TotalSeconds, 1, 1.5);

        began = _cluster.Now;
        Assert.Equal(_bytes, _cluster.ReadBlock(1, _home, _block, damaged));
        Assert.InRange((_cluster.Now - began).TotalSeconds, 0, 0.2);
        Assert.Empty(damaged);
        _cluster.AssertClean();
    }

    [Fact]
    public void Fetch_AssemblesAnIntactCopyFromDamagedOnes_OrMovesALostFrameAsItIs()
    {
        var disks = _cluster[1].Files.Runtime.Disks;
        foreach (var (datacenter, frame) in new[] { (1, 2), (2, 0), (2, 17), (3, 17) })
        {
            _cluster.Damage(_block.CopyIn(datacenter), frame);
        }

        Assert.False(Verify(_block.CopyIn(2)));
        Assert.True(Verify(Fetch(1, asIs: false)));

        _cluster.Damage(_block.CopyIn(1), 17);
        Assert.Equal(ErrorCode.FileDamaged, Assert.Throws<StoreException>(() => Fetch(2, asIs: false)).Code);
        var moved = _block with { Copies = [Fetch(3, asIs: true)] };

        Assert.False(Verify(moved.Copies[0]));
        Assert.Equal(_bytes[..(17 * Frame)], _cluster.ReadBlock(1, _home, moved, range: ..(17 * Frame)));
        Assert.Equal(_bytes[(18 * Frame)..], _cluster.ReadBlock(1, _home, moved, range: (18 * Frame)..));
        Assert.Equal(3, _cluster.CopyFilesOf(2).Count);
        _cluster.AssertClean();

        bool Verify(BlockCopy copy) => _cluster.Run(1, async () => await disks.VerifyAsync(_home, _block, copy, CancellationToken.None));

        BlockCopy Fetch(ulong id, bool asIs)
        {
            var copy = _block.CopyIn(2) with { Id = _block.CopyIn(2).Id with { Random = id } };
            _cluster.Run(1, async () => await disks.FetchAsync(_home, _block, copy.Disk, copy.Id, asIs, CancellationToken.None));
            return copy;
        }
    }
}
