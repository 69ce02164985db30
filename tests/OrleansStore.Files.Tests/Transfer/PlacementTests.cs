using System.Text;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Transfer;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Encryption;
using static OrleansStore.Embedded.Testing.ClusterCalls;
using static OrleansStore.Embedded.Testing.VirtualCluster;

namespace OrleansStore.Files.Tests.Transfer;

[Trait("Category", "Simulation")]
public sealed class PlacementTests
{
    private const int Block = ClusterSettings.BlockBytes;

    [Fact]
    public void Placer_StartsAtHome_SpreadsOverRegions_AndFollowsFreeSpaceAndLoad()
    {
        string[] regions = ["east", "east", "west", "west", "south"];
        var topology = Topology.Create(new TopologyDraft
        {
            Datacenters = [.. regions.Select(static (region, i) => new Datacenter(IdOf(i + 1), $"dc{i + 1}") { Region = region })],
        });
        var placer = new CopyPlacer(WritePolicy.Of(topology, default), topology, IdOf(2), new DiskPace(TimeProvider.System), new SplitMix64(1), long.MaxValue);
        DiskReport[] disks = [Disk(1, 100, 0), Disk(2, 100, 0), Disk(3, 300, 0), Disk(4, 100, 0), Disk(5, 100, 9), Disk(5, 100, 0) with { Id = new DiskId(6) }];

        var chosen = Enumerable.Range(0, 1000).Select(_ => placer.Choose([], disks, wantsAll: true)).ToList();

        Assert.All(chosen, each => Assert.Equal((2UL, 3), (each[0].Id.Value, each.DistinctBy(disk => regions[disk.Datacenter.Value - 1]).Count())));
        var counts = chosen.SelectMany(static each => each).CountBy(static disk => disk.Id.Value).ToDictionary();
        Assert.InRange(counts[3], 700, 800);
        Assert.InRange(counts[5], 150, 300);

        static DiskReport Disk(int number, long free, long busy) => new(new DiskId((ulong)number), IdOf(number), "silo") { FreeBytes = free, BusyBytes = busy };
    }

    [Fact]
    public void Witness_GetsCopiesOnlyWhileASynchronousDatacenterIsAway_AndAnAsynchronousOneNone()
    {
        using var cluster = new VirtualCluster(new ClusterSettings { Datacenters = 4, BucketCount = 1 });
        cluster.PutKeyspace(new KeyspaceWish("k") { Buckets = 1, Policy = new() { Synchronous = ["dc1", "dc2"], Witness = "dc3", Asynchronous = ["dc4"] } });
        var keyspace = cluster[1].Uplink.Topology.FindKeyspace("k")!.Id;
        cluster.AwaitDisks();

        Assert.Equal([1, 2], HoldersOfNewBlock());
        cluster.Kill(2);
        Assert.Equal([1, 3], HoldersOfNewBlock());
        cluster.Kill(3);
        Assert.Equal(ErrorCode.Unavailable, Assert.Throws<StoreException>(HoldersOfNewBlock).Code);

        int[] HoldersOfNewBlock() =>
            [.. cluster.StoreBlock(RandomBytes(Block), keyspace).Block.Copies.Select(static copy => (int)copy.Datacenter.Value).Order()];
    }

    [Fact]
    public void OneDatacenter_KeepsFileCopiesOnDifferentDisks_AndStillReadsTheDiskInItsDataFolder()
    {
        var settings = new ClusterSettings { Datacenters = 1 };
        using var cluster = new VirtualCluster(settings);
        var bytes = RandomBytes(Block);
        cluster.Put(1, "old", bytes);
        cluster.Stop(1);
        cluster.Start(1, own => own with { Blocks = settings.Blocks with { Directories = ["/disks/{datacenter}/a", "/disks/{datacenter}/b"] } });
        cluster.AwaitReady();
        cluster.RunUntil(() => cluster.TransfersOf(1).Directory.LocalDisks.Count() == 3);
        cluster.PutKeyspace(new KeyspaceWish("k") { Buckets = 1, Policy = new() { FileCopies = 3 } });

        cluster.Put(1, "new", bytes, "k");

        Assert.Equal(3, Assert.Single(cluster.BlocksOf(1, "new", "k")).Record.Copies.DistinctBy(static copy => copy.Disk).Count());
        Assert.Single(cluster.CopyFilesOf(1), static path => path.StartsWith("disks/dc1/b/", StringComparison.Ordinal));
        Assert.Equal(bytes, cluster.Read(1, "old"));
    }

    [Fact]
    public void ClonedDisk_GetsNoCopies_AndIsRefusedWithinOneSilo()
    {
        var settings = new ClusterSettings();
        using var cluster = new VirtualCluster(settings);
        cluster.AwaitDisks();
        cluster.Stop(3);
        Clone(from: 2, to: 3, "/clone");
        cluster.Start(3, own => own with { Blocks = settings.Blocks with { Directories = ["/clone"] } });
        cluster.AwaitReady();

        cluster.RunUntil(() => cluster.TransfersOf(1).Directory.Reports.Any(static disk => disk.IsDuplicate));
        cluster.Put(1, "a", RandomBytes(Block));

        Assert.Empty(cluster.CopyFilesOf(2));
        Assert.DoesNotContain(cluster.CopyFilesOf(3), static path => path.StartsWith("clone", StringComparison.Ordinal));
        Assert.Contains("One folder is a clone of the other", Assert.Single(cluster.LogOf(1).Errors), StringComparison.Ordinal);

        cluster.Stop(3);
        Clone(from: 2, to: 3, "/second");
        cluster.Start(3, own => own with { Blocks = settings.Blocks with { Directories = ["/clone", "/second"] } });
        cluster.RunUntil(() => cluster.Failure is not null);
        Assert.Contains("/clone and /second are both disk", cluster.Failure!.Message, StringComparison.Ordinal);

        void Clone(int from, int to, string folder)
        {
            var source = $"data/dc{from}/blocks";
            foreach (var (path, _) in cluster.DiskOf(from).Files().Where(file => file.Path.StartsWith(source, StringComparison.Ordinal)))
            {
                cluster.DiskOf(to).Put(folder + path[source.Length..], cluster.DiskOf(from).Content(path));
            }
        }
    }

    [Fact]
    public void Fetch_KeepsToTheCopyRate()
    {
        using var cluster = new VirtualCluster(new ClusterSettings { BucketCount = 1, Buckets = new SiloOptions { CopyBytesPerSecond = 1 << 20 } });
        var (home, block) = cluster.StoreBlock(RandomBytes(1 << 20));
        var (disks, target, began) = (cluster[1].Files.Runtime.Disks, block.CopyIn(2), cluster.Now);

        var fetches = Enumerable.Range(1, 6).Select(i => cluster.Begin(1, async () =>
        {
            await disks.FetchAsync(home, block, target.Disk, target.Id with { Random = (ulong)i }, asIs: false, CancellationToken.None);
            return i;
        })).ToList();
        fetches.ForEach(fetch => cluster.Finish(fetch));

        Assert.InRange((cluster.Now - began).TotalSeconds, 6, 6.5);
        cluster.AssertClean();
    }

    [Fact]
    public void AskSilos_LeavesOutASilentOne()
    {
        using var cluster = new VirtualCluster(new ClusterSettings { BucketCount = 1 });
        cluster.Numbers.ToList().ForEach(number => cluster[number].Files.Runtime.Disks.SiloAnswer = () => [(byte)number]);

        Assert.Equal([1, 2, 3], Ask());
        cluster.ForLinesOf(2, cluster.Network.CutBlocks);
        Assert.Equal([1, 3], Ask());

        IEnumerable<int> Ask() => cluster.Run(1, async () => await cluster[1].Files.Runtime.Disks.AskSilosAsync(CancellationToken.None))
            .Select(static each => (int)each.Span[0]).Order();
    }

    [Fact]
    public void DatacenterWithAMasterKey_StoresNoPlainBytesOnAnyDisk()
    {
        var keyFile = Path.GetTempFileName();
        try
        {
            File.WriteAllText(keyFile, MasterKeys.NewKey());
            using var cluster = new VirtualCluster(new ClusterSettings { BucketCount = 1, Encryption = new EncryptionOptions { KeyFile = keyFile } });
            var bytes = Encoding.ASCII.GetBytes("a secret").Concat(RandomBytes(Block)).ToArray();

            Assert.Equal(3, cluster.Put(1, "a", bytes).Durability);

            Assert.Equal(bytes, cluster.Read(2, "a"));
            Assert.All(cluster.Numbers, number => Assert.All(
                cluster.CopyFilesOf(number), path => Assert.Equal(-1, cluster.DiskOf(number).Content(path).AsSpan().IndexOf("a secret"u8))));
        }
        finally
        {
            File.Delete(keyFile);
        }
    }
}
