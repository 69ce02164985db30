using OrleansStore.Datacenters.Blocks;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using static OrleansStore.Embedded.Testing.ClusterCalls;

namespace OrleansStore.Files.Tests.Transfer;

[Trait("Category", "Simulation")]
public sealed class DistanceTests
{
    private const int MiB = 1 << 20;
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(80);

    [Theory]
    [InlineData(5000)]
    [InlineData(MiB)]
    public void SmallFile_TakesTwoRoundTrips_FromEachDatacenter(int size)
    {
        using var cluster = Start();
        var bytes = RandomBytes(size);

        Assert.All(cluster.Numbers, through => Assert.InRange(TripsOfPut(cluster, through, bytes), 1.9, 2.1));

        Assert.All(cluster.Numbers, through => Assert.Equal(bytes, cluster.Read(through, "f")));
        cluster.AssertClean();
    }

    // The file, the blocks, the pool and the window have a quarter of the sizes that they have in a put of 64 MiB.
    [Fact]
    public void EightBlocks_TakeFewerThanNineRoundTrips()
    {
        using var cluster = Start();
        var bytes = RandomBytes(16 * MiB);

        Assert.InRange(TripsOfPut(cluster, 1, bytes), 2, 8.9);

        Assert.True(bytes.AsSpan().SequenceEqual(cluster.Read(2, "f")));
        cluster.AssertClean();
    }

    [Fact]
    public void EagerFrames_AreSentAgainWithCredit_AndThenAvoided_WhenTheReceiversLackMemory()
    {
        using var cluster = Start();
        List<Frame> held = [];
        cluster.TransfersOf(2).RentBriefly(held, int.MaxValue);
        cluster.TransfersOf(3).RentBriefly(held, int.MaxValue);
        var bytes = RandomBytes(MiB);

        Assert.Equal(3, cluster.Put(1, "refused", bytes).Durability);
        Assert.Equal(2, cluster.TransfersOf(1).Metrics.Resent.Value);
        cluster.Put(1, "chained", bytes);
        Assert.Equal(2, cluster.TransfersOf(1).Metrics.Resent.Value);

        held.ForEach(static frame => frame.Dispose());
        Assert.Equal(bytes, cluster.Read(2, "refused"));
        cluster.AssertClean();
        cluster.World.RunFor(TimeSpan.FromMinutes(1));
        Assert.InRange(TripsOfPut(cluster, 1, bytes), 1.9, 2.1);
    }

    [Fact]
    public void SmallBlock_IsStoredInOneRoundTrip_WhenADatacenterIsDead()
    {
        using var cluster = Start();
        cluster.Kill(3);
        cluster.World.RunFor(TimeSpan.FromSeconds(3));

        Assert.InRange(Trips(cluster, () => Assert.Equal(2, cluster.StoreBlock(RandomBytes(MiB)).Block.Copies.Length)), 0.9, 1.1);
    }

    // A follower answers a put half a round trip before the leader applies it.
    [Fact]
    public void File_IsReadAndListedInEachDatacenter_AsSoonAsItsPutWasAnswered()
    {
        using var cluster = Start();
        var size = 5000;
        foreach (var (writer, reader) in cluster.Numbers.SelectMany(_ => cluster.Numbers, static (writer, reader) => (writer, reader)))
        {
            cluster.Put(writer, "f", RandomBytes(++size));
            Assert.Equal(RandomBytes(size), cluster.Read(reader, "f"));
            cluster.Put(writer, "f", RandomBytes(++size));
            Assert.Equal(size, Assert.Single(cluster.Execute(reader, new ListFilesRequest("")).Items).Size);
        }
    }

    [Fact]
    public void RecentMarker_CostsNoRoundTrip_WhileChecksKeepComing()
    {
        using var cluster = Start();
        Assert.All(cluster.Numbers, through => Assert.False(FindsMarker(cluster, through)));
        cluster.Put(1, "bucket/", []);
        Assert.All(cluster.Numbers, through => Assert.True(FindsMarker(cluster, through)));

        for (var i = 0; i < 20; i++)
        {
            cluster.World.RunFor(2 * RoundTrip);
            Assert.All(cluster.Numbers, through => Assert.InRange(Trips(cluster, () => Assert.True(FindsMarker(cluster, through))), 0, 0.1));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RecentMarker_IsNotFoundAfterItsDeletionWasAnswered_EvenByAReplicaThatMissedIt(bool isRepeated)
    {
        using var cluster = Start();
        cluster.Put(1, "bucket/", []);
        cluster.World.RunFor(TimeSpan.FromSeconds(1));
        var leader = cluster.Numbers.MinBy(through => Trips(cluster, () => cluster.Read(through, "bucket/")));
        var follower = (leader % 3) + 1;
        Assert.True(FindsMarker(cluster, follower));
        cluster.Cut(follower);
        var deletion = new DeleteFileRequest("bucket/", FileTerms.None) { AwaitsRecentMarkers = true };

        if (isRepeated)
        {
            cluster.Execute(leader, new DeleteFileRequest("bucket/", FileTerms.None));
            Assert.True(FindsMarker(cluster, follower));
            Assert.Equal(ErrorCode.NotFound, Assert.Throws<StoreException>(() => cluster.Execute(leader, deletion)).Code);
        }
        else
        {
            cluster.Execute(leader, deletion);
        }

        Assert.Equal(ErrorCode.Unavailable, Assert.Throws<StoreException>(() => FindsMarker(cluster, follower)).Code);
        Assert.False(FindsMarker(cluster, leader));
    }

    private static VirtualCluster Start()
    {
        var blocks = new BlockOptions { PoolBytes = BlockPool.DefaultCapacityBytes / 4, Requests = new FileRequestOptions { BlockBytes = 2 * MiB } };
        var cluster = new VirtualCluster(new ClusterSettings { Latency = RoundTrip / 2, Blocks = blocks });
        cluster.Network.WindowBytes = 2 * MiB;
        cluster.AwaitDisks();
        cluster.World.RunFor(TimeSpan.FromSeconds(3));
        return cluster;
    }

    private static bool FindsMarker(VirtualCluster cluster, int through) =>
        cluster.Execute(through, new DirectoryExistsRequest("bucket/", "key") { AcceptsRecentMarker = true });

    /// <summary>Returns the round trips of a put into a bucket that is awake, in which an inline file takes one.</summary>
    private static double TripsOfPut(VirtualCluster cluster, int through, byte[] bytes)
    {
        cluster.Put(through, "f", [1]);
        Assert.InRange(Trips(cluster, () => cluster.Put(through, "f", [2])), 0.9, 1.1);
        return Trips(cluster, () => Assert.Equal(3, cluster.Put(through, "f", bytes).Durability));
    }

    private static double Trips(VirtualCluster cluster, Action action)
    {
        var began = cluster.Now;
        action();
        return (cluster.Now - began) / RoundTrip;
    }
}
