using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Keeping.Hosting;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Files.Tests.Keeping.KeptStore;

namespace OrleansStore.Files.Tests.Keeping;

[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class DrainTests
{
    [Fact]
    public void StoreWithoutBlocks_WritesNoDiskRecord()
    {
        using var cluster = Start(disks: 2);
        cluster.Put(1, "inline", Bytes(10));
        Assert.Equal(6, cluster.Disks().Disks.Length);
        cluster.World.RunFor(4 * Times.RefreshInterval);
        Assert.Empty(cluster.RecordsOf(ContentKind.Disk));

        cluster.Put(1, "f", Bytes(Block));

        cluster.Await(6, () => cluster.RecordsOf(ContentKind.Disk).Count);
    }

    // HDFS-17658: a drain ends while a copy on the disk is not named yet.
    [Fact]
    public void Drain_MovesAllCopies_AlsoDamagedOnes_AndWaitsForACopyThatIsNotNamed()
    {
        using var cluster = Start(datacenters: 1, disks: 2);
        cluster.Put(1, "f", Bytes(6 * Block));
        cluster.Put(1, "ruined", Bytes(Block));
        var (ruined, block) = (cluster.CopiesOf("ruined")[0], cluster.BlocksOf(1, "f")[0]);
        cluster.Damage(ruined, frame: 1);
        var home = new BlockHome(KeyspaceId.Default, ContentKeys.ContentOf(block.Key.Bytes.Span));
        var unnamed = new CopyId(1, cluster[1].Files.Router.Wall + TimeSpan.FromSeconds(10));
        cluster.Run(1, async () =>
            await cluster[1].Files.Runtime.Disks.FetchAsync(home, block.Record, ruined.Disk, unnamed, asIs: false, CancellationToken.None));

        cluster.Execute(1, new ChangeDiskRequest(ruined.Disk, DiskAction.Drain));

        cluster.Await(0, () => Find(cluster, ruined.Disk).Named!.Value.Blocks);
        Assert.False(Find(cluster, ruined.Disk).IsDrained);
        cluster.Await(true, () => Find(cluster, ruined.Disk).IsDrained);
        Assert.True(cluster[1].Files.Router.Wall >= unnamed.Deadline);
        Assert.Equal(("1, 1!", (7, 0, 0, 0)), (cluster.Places(), cluster.Stock()));
        Assert.Equal(Bytes(6 * Block), cluster.Read(1, "f"));

        // The copies move back under new ids, so an order to drop the old ones removes nothing.
        var other = cluster.CopiesOf("f")[0].Disk;
        cluster.Execute(1, new ChangeDiskRequest(ruined.Disk, DiskAction.Resume));
        cluster.Execute(1, new ChangeDiskRequest(other, DiskAction.Drain));
        cluster.Await(true, () => Find(cluster, other).IsDrained);
        cluster.Run(1, async () => await cluster[1].Files.Runtime.Disks.DropAsync(home, ruined.Disk, [block.Record.Copies[0].Id], CancellationToken.None));
        Assert.Equal((7, 0, 0, 0), cluster.Stock());
    }

    [Fact]
    public void FailedSync_DrainsTheDisk_UntilItIsResumed()
    {
        using var cluster = Start(disks: 2);
        cluster.Put(1, "f", Bytes(8 * Block));
        cluster.DiskOf(2).Fails = static operation => operation.Kind == DiskOperationKind.Sync && operation.Path.Contains("disk1", StringComparison.Ordinal);
        cluster.Put(1, "g", Bytes(9 * Block));

        cluster.Await(1, () => cluster.Disks().Disks.Count(static disk => disk.IsDrained));
        cluster.Await(("1 2 3", (17, 0, 0, 0)), () => (cluster.Places(), cluster.Stock()));
        var failed = cluster.Disks().Disks.Single(static disk => disk.IsDrained).Disk.Id;
        cluster.DiskOf(2).Fails = null;
        cluster.Execute(3, new ChangeDiskRequest(failed, DiskAction.Resume));
        cluster.Await(true, () => Find(cluster, failed).Disk.TakesCopies);
    }

    [Fact]
    public void Disk_IsDeclaredLost_OnlyIfItDoesNotAnswer_AndItsCopiesAreMadeAtOnce()
    {
        var times = Times with { AbsenceTime = TimeSpan.FromHours(1) };
        using var cluster = Start(disks: 2, times: times);
        cluster.Put(1, "f", Bytes(8 * Block));
        cluster.Await(6, () => cluster.RecordsOf(ContentKind.Disk).Count);
        Assert.Equal(ErrorCode.Unsafe, Refusal(cluster.CopiesOf("f")[0].Disk));
        Assert.Equal(ErrorCode.NotFound, Refusal(new DiskId(1)));

        cluster.Kill(3);
        cluster.Start(3, own => own with { Blocks = OptionsFor(times: times) with { Directories = ["/data/disk1"] } });
        cluster.AwaitReady();
        cluster.Await(1, () => cluster.Disks().Disks.Count(static disk => !disk.Disk.IsPresent));
        var gone = cluster.Disks().Disks.Single(static disk => !disk.Disk.IsPresent);
        Assert.True(gone.Named!.Value.Blocks > 0);
        cluster.Execute(2, new ChangeDiskRequest(gone.Disk.Id, DiskAction.Lost));

        cluster.Await((5, 0L), () => cluster.Disks() is var listing ? (listing.Disks.Length, listing.Health!.Degraded) : default);
        Assert.Equal("1 2 3", cluster.Places());

        ErrorCode Refusal(DiskId disk) => Assert.Throws<StoreException>(() => cluster.Execute(1, new ChangeDiskRequest(disk, DiskAction.Lost))).Code;
    }

    [Fact]
    public void FullDisk_GivesItsCopiesToAnEmptierOne()
    {
        using var cluster = Start();
        cluster.PutKeyspace(new KeyspaceWish("k") { Buckets = 1, Policy = new KeyspacePolicy { FileCopies = 1 } });
        cluster.Put(1, "f", Bytes(Block), "k");
        Assert.Equal("1", cluster.Places("k"));

        cluster.DiskOf(1).CapacityBytes = 1L << 30;

        cluster.Await(true, () => cluster.Places("k") is "2" or "3");
        cluster.Await(0, () => cluster.CopyFilesOf(1).Count);
    }

    [Fact]
    public void Datacenter_IsRemoved_OnlyAfterItsBlocksHaveMoved()
    {
        using var cluster = Start(datacenters: 4);
        cluster.Put(4, "f", Bytes(4 * Block));
        cluster.Await(12, () => cluster.CopiesOf("f").Count);
        var others = cluster.Disks().Disks.SkipLast(1).Select(static each => each.Disk.Id).ToList();
        others.ForEach(disk => cluster.Execute(1, new ChangeDiskRequest(disk, DiskAction.Drain)));

        // A keeper that has not yet read the new states would still move its blocks to those disks.
        cluster.Await(1, () => cluster.Numbers.Max(number =>
            KeepingService.Of(cluster[number].Files.Router).Registry.View.Disks.Count(static disk => disk.TakesCopies)));

        cluster.Execute(1, new ChangeDatacenterRequest(new DatacenterChange(DatacenterChangeKind.Drain, "dc4")));
        cluster.Await(true, () => cluster.Execute(1, new TopologyRequest()) is var moves && moves.SettledBuckets == moves.Buckets);
        Assert.StartsWith("4 blocks of files still have a copy in dc4", Remove(), StringComparison.Ordinal);
        others.ForEach(disk => cluster.Execute(1, new ChangeDiskRequest(disk, DiskAction.Resume)));

        cluster.Await(null, Remove);
        Assert.Equal(("1 2 3", 0), (cluster.Places(), cluster.CopyFilesOf(4).Count));

        string? Remove() =>
            Record.Exception(() => cluster.Execute(1, new ChangeDatacenterRequest(new DatacenterChange(DatacenterChangeKind.Remove, "dc4"))))?.Message;
    }

    [Fact]
    public void Removal_SaysThatItWaitsForAnOrphanedCopy_AndEndsAfterItsDeadline()
    {
        using var cluster = Start(datacenters: 4);
        cluster.Put(4, "f", Bytes(Block));
        cluster.Await(3, () => cluster.CopiesOf("f").Count);
        var copy = cluster.CopiesOf("f").Single(static each => each.Datacenter.Value == 4);
        var (path, orphan) = (cluster.PathOf(copy)!, new CopyId(1, copy.Id.Deadline + TimeSpan.FromSeconds(40)));
        cluster.DiskOf(4).Put(path.Replace($"{copy.Id}", $"{orphan}", StringComparison.Ordinal), cluster.DiskOf(4).Content(path));

        cluster.Execute(1, new ChangeDatacenterRequest(new DatacenterChange(DatacenterChangeKind.Drain, "dc4")));
        cluster.Await(true, () => Remove()?.Contains("copies that no file uses", StringComparison.Ordinal) == true);

        cluster.Await(null, Remove);
        Assert.Empty(cluster.CopyFilesOf(4));

        string? Remove() =>
            Record.Exception(() => cluster.Execute(1, new ChangeDatacenterRequest(new DatacenterChange(DatacenterChangeKind.Remove, "dc4"))))?.Message;
    }

    [Fact]
    public void WipedDatacenter_GetsItsBlocksBack_WhenNoDiskHadARecordYet()
    {
        using var cluster = Start(times: Times with { AbsenceTime = TimeSpan.FromHours(1), RefreshInterval = TimeSpan.FromSeconds(20) });
        cluster.Put(1, "first", Bytes(Block));
        cluster.Await("1 2 3", () => cluster.Places());
        Assert.Empty(cluster.RecordsOf(ContentKind.Disk));

        cluster.Wipe(3);

        Assert.Single(cluster.CopyFilesOf(3));
    }

    [Fact]
    public void ThreeDatacenters_AreWipedInTurn_UnderSteadyUploads_AndNoFileIsLost()
    {
        using var cluster = Start(times: Times with { AbsenceTime = TimeSpan.FromHours(1) });
        List<int> acknowledged = [];
        var (next, isWriting) = (0, true);
        cluster.Put(1, "old", Bytes(8 * Block));
        foreach (var wiped in cluster.Numbers)
        {
            var through = (wiped % 3) + 1;
            isWriting = true;
            var writer = cluster.Begin(through, () => WriteAsync(through));
            cluster.Await("", () => RepairTests.ObstaclesOf(cluster, wiped));
            var former = cluster.Disks().Disks.Single(disk => disk.Datacenter == $"dc{wiped}").Disk.Id;

            cluster.Wipe(wiped);

            Assert.DoesNotContain(cluster.CopiesOf("old"), copy => copy.Disk == former);
            isWriting = false;
            cluster.Finish(writer);
        }

        Assert.InRange(acknowledged.Count, 20, 2000);
        Assert.Equal(Bytes(8 * Block), cluster.Read(1, "old"));
        Assert.All(acknowledged, number => Assert.Equal(Bytes(5000 + number), cluster.Read(2, $"f{number}")));
        cluster.Await("1 2 3", () => cluster.Places());
        Assert.Equal([DiskStatus.Active, DiskStatus.Active, DiskStatus.Active], cluster.Disks().Disks.Select(static disk => disk.Disk.Status));

        async Task<bool> WriteAsync(int through)
        {
            for (; isWriting; await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.ProcessOf(through).Time))
            {
                var number = next++;
                if (await Record.ExceptionAsync(() => cluster.ExecuteAsync(through, ClusterCalls.PutOf($"f{number}", Bytes(5000 + number)))) is null)
                {
                    acknowledged.Add(number);
                }
            }

            return true;
        }
    }

    private static ListedDisk Find(VirtualCluster cluster, DiskId disk) => cluster.Disks().Disks.Single(each => each.Disk.Id == disk);
}
