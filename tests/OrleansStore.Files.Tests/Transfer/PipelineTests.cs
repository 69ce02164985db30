using OrleansStore.Files.Blocks;
using OrleansStore.Files.Tests.Harness;
using static OrleansStore.Files.Tests.Harness.ClusterCalls;
using static OrleansStore.Files.Tests.Harness.VirtualCluster;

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
        AssertClean(cluster);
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

    internal static void AssertClean(VirtualCluster cluster)
    {
        cluster.RunUntil(() => cluster.Running.All(number => Enum.GetValues<PoolShare>().All(share => cluster.TransfersOf(number).Pool.UsedBytesOf(share) == 0)));
        Assert.All(cluster.Numbers, number => Assert.Empty(cluster.LogOf(number).Errors));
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
        Assert.Equal(Service.Peers.LinkState.Up, cluster[1].Uplink.Links.StateOf(IdOf(silent)));
        AssertClean(cluster);
    }
}
