using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Blocks;
using OrleansStore.Service.Peers;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Testing.ClusterCalls;
using static OrleansStore.Embedded.Testing.VirtualCluster;

namespace OrleansStore.Files.Tests.Transfer;

[Trait("Category", "Simulation")]
public sealed class PipelineTests
{
    private const int Block = ClusterSettings.BlockBytes;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void FirstFile_HasACopyInEachDatacenter_AndIsReadThroughAll(int datacenters)
    {
        using var cluster = new VirtualCluster(new ClusterSettings { Datacenters = datacenters });
        var bytes = RandomBytes((3 * Block) + 5000);

        Assert.Equal(datacenters, cluster.Put(1, "a", bytes).Durability);

        Assert.All(cluster.Numbers, number => Assert.Equal(bytes, cluster.Read(number, "a")));
        Assert.All(cluster.Numbers, number => Assert.Equal(4, cluster.CopyFilesOf(number).Count));
        cluster.AssertClean();
        cluster.Numbers.ToList().ForEach(cluster.Stop);
        Assert.All(cluster.Numbers, number => Assert.Empty(cluster.LogOf(number).Errors));
    }

    [Fact]
    public void Front_SendsEachBlockOnce()
    {
        using var cluster = new VirtualCluster();
        cluster.AwaitDisks();
        var before = cluster.Network.DeliveredBytes;

        cluster.Put(1, "a", RandomBytes(4 * Block));

        Assert.InRange(cluster.Network.DeliveredBytes - before, 8 * Block, 8.2 * Block);
        Assert.Equal(0, cluster.TransfersOf(1).Metrics.Resent.Value);
    }

    [Fact]
    public void Put_NeedsAMajorityOfDatacenters()
    {
        using var cluster = new VirtualCluster();
        cluster.AwaitDisks();
        cluster.Kill(2);

        Assert.Equal(2, cluster.Put(1, "a", RandomBytes(2 * Block)).Durability);

        // The records still have a majority, but the blocks do not.
        cluster.ForLinesOf(3, cluster.Network.CutBlocks);
        var failure = Assert.Throws<StoreException>(() => cluster.Put(1, "b", RandomBytes(Block)));
        Assert.Equal(ErrorCode.Unavailable, failure.Code);
        Assert.Contains("No disk of dc2 can be reached", failure.Message, StringComparison.Ordinal);
        Assert.Null(cluster.Read(1, "b"));
        cluster.RunUntil(() => cluster.CopyFilesOf(1).Count == 2);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Put_GoesAroundASilentHop_AndThenDoesNotWaitForIt(int silent)
    {
        using var cluster = new VirtualCluster();
        cluster.AwaitDisks();
        cluster.ForLinesOf(silent, cluster.Network.CutBlocks);

        var times = Enumerable.Range(0, 6).Select(i =>
        {
            var began = cluster.Now;
            Assert.Equal(2, cluster.Put(1, $"f{i}", RandomBytes(Block)).Durability);
            return cluster.Now - began;
        }).ToList();

        Assert.All(times, time => Assert.InRange(time.TotalSeconds, 0, 3));
        Assert.All(times[2..], time => Assert.InRange(time.TotalMilliseconds, 0, 50));
        Assert.Equal(LinkState.Up, cluster[1].Uplink.Links.StateOf(IdOf(silent)));
        cluster.AssertClean();
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Put_Survives_AHopThatDiesInTheMiddleOfABlock(int victim)
    {
        using var cluster = new VirtualCluster();
        cluster.AwaitDisks();
        var bytes = RandomBytes(8 * Block);

        var put = cluster.Begin(1, () => cluster.ExecuteAsync(1, PutOf("a", bytes)));
        cluster.RunUntil(() => cluster.TransfersOf(victim).Metrics.Received.Value > Block / 2);
        cluster.Kill(victim);

        Assert.Equal(2, cluster.Finish(put).Durability);
        Assert.All(cluster.Running, number => Assert.Equal(bytes, cluster.Read(number, "a")));
        cluster.AssertClean();
    }

    // As in HDFS-16601, the fault lies between two hops, and the front must not blame the disk behind it.
    [Fact]
    public void Put_ReachesADiskDirectly_ThatTheHopCannotReach()
    {
        using var cluster = new VirtualCluster();
        cluster.Network.CutBlocks(IdOf(2), IdOf(3));

        Assert.Equal(3, cluster.Put(1, "a", RandomBytes(2 * Block)).Durability);

        Assert.Equal(2, cluster.TransfersOf(1).Metrics.Resent.Value);
        cluster.AssertClean();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Put_PassesThroughADiskWhoseSyncFails(int failing)
    {
        using var cluster = new VirtualCluster();
        cluster.AwaitDisks();
        cluster.DiskOf(failing).Fails = static call => call.Kind == DiskOperationKind.Sync && call.Path.Contains("/blocks/", StringComparison.Ordinal);
        var bytes = RandomBytes(2 * Block);

        Assert.Equal(2, cluster.Put(1, "a", bytes).Durability);

        Assert.DoesNotContain(cluster.BlocksOf(1, "a").SelectMany(static block => block.Record.Copies), copy => copy.Datacenter == IdOf(failing));
        Assert.Equal(bytes, cluster.Read(failing, "a"));
    }

    [Fact]
    public void LateCopy_IsNamedByASecondWrite()
    {
        using var cluster = new VirtualCluster();
        cluster.AwaitDisks();
        var clock = cluster.ProcessOf(3).Time;
        cluster.DiskOf(3).Latency = call => call.Kind == DiskOperationKind.Sync && call.Path.Contains("/blocks/", StringComparison.Ordinal)
            ? new ValueTask(Task.Delay(TimeSpan.FromSeconds(1), clock))
            : default;

        Assert.Equal(2, cluster.Put(1, "a", RandomBytes(Block)).Durability);
        cluster.World.RunFor(TimeSpan.FromSeconds(1.5));

        Assert.Equal(3, Assert.Single(cluster.BlocksOf(1, "a")).Record.Copies.Length);
        cluster.AssertClean();
    }

    // HDFS-16348: one slow member must not set the pace of the pipeline.
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void SlowDatacenter_NeitherSlowsUploads_NorFillsThePool(int slow)
    {
        var settings = new ClusterSettings();
        using var cluster = new VirtualCluster(settings with { Blocks = settings.Blocks with { PoolBytes = 8 << 20 } });
        cluster.AwaitDisks();
        var (bytes, began) = (RandomBytes(16 * Block), cluster.Now);
        cluster.Put(1, "usual", bytes);
        var usual = cluster.Now - began;
        cluster.ForLinesOf(slow, (from, to) => cluster.Network.SlowBlocks(from, to, 100_000));
        cluster.Put(1, "learning", bytes);

        (began, var mostHeld) = (cluster.Now, 0L);
        var put = cluster.Begin(1, () => cluster.ExecuteAsync(1, PutOf("a", bytes)));
        cluster.RunUntil(() => (mostHeld = Math.Max(mostHeld, cluster.TransfersOf(5 - slow).Pool.UsedBytesOf(PoolShare.Hop))) >= 0 && put.IsCompleted);

        Assert.Equal(2, cluster.Finish(put).Durability);
        Assert.InRange(cluster.Now - began, TimeSpan.Zero, 1.5 * usual);
        Assert.InRange(mostHeld, 1, (2 << 20) - 1);
        cluster.AssertClean();

        // The disk gets every block again as soon as it keeps up.
        cluster.Heal(slow);
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        cluster.Put(1, "recovering", RandomBytes(Block));
        cluster.AssertClean();
        cluster.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(3, cluster.Put(1, "recovered", bytes).Durability);
    }

    [Fact]
    public void FullDisks_RefuseFiles_ButNotRecords_UntilThereIsSpace()
    {
        using var cluster = new VirtualCluster();
        cluster.AwaitDisks();

        // The log keeps a quarter of a small volume free, and blocks leave twice that.
        Fill(2);
        Assert.Equal(2, cluster.Put(1, "a", RandomBytes(Block)).Durability);
        Fill(3);
        var failure = Assert.Throws<StoreException>(() => cluster.Put(1, "b", RandomBytes(2 * Block)));

        Assert.Equal(ErrorCode.DiskFull, failure.Code);
        Assert.Contains("Delete files or add a disk", failure.Message, StringComparison.Ordinal);
        Assert.Null(cluster.Read(2, "b"));
        Assert.Equal([1, 2, 3], cluster.Put(2, "inline", [1, 2, 3]) is { Created: true } ? cluster.Read(3, "inline") : null);
        cluster.DiskOf(3).CapacityBytes = 1L << 40;
        cluster.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(2, cluster.Put(1, "b", RandomBytes(2 * Block)).Durability);

        void Fill(int number)
        {
            cluster.DiskOf(number).Put("/data/other", new byte[8 << 20]);
            cluster.DiskOf(number).CapacityBytes = cluster.DiskOf(number).UsedBytes * 5 / 3;
            cluster.World.RunFor(TimeSpan.FromSeconds(2));
        }
    }

    [Fact]
    public void StoreWithoutFiles_HasNoDiskAndNoConnectionForThem()
    {
        using var cluster = new VirtualCluster();

        cluster.Put(1, "inline", [1, 2, 3]);
        cluster.World.RunFor(TimeSpan.FromSeconds(5));

        Assert.All(cluster.Numbers, number => Assert.Empty(cluster.TransfersOf(number).Directory.Reports));
        var files = cluster.Numbers.SelectMany(number => cluster.DiskOf(number).Files());
        Assert.DoesNotContain(files, static file => file.Path.Contains("blocks", StringComparison.Ordinal));
    }

    [Fact]
    public void SameSeed_GivesTheSameRun()
    {
        Assert.Equal(RunOnce(), RunOnce());

        static ulong RunOnce()
        {
            using var cluster = new VirtualCluster();
            cluster.Put(1, "a", RandomBytes(3 * Block));
            cluster.ForLinesOf(2, cluster.Network.CutBlocks);
            cluster.Put(3, "b", RandomBytes(3 * Block));
            return cluster.World.EventHash;
        }
    }
}
