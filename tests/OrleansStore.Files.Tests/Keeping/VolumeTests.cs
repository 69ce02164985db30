using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Availability;
using OrleansStore.Storage.Testing;
using static OrleansStore.Files.Tests.Keeping.KeptStore;

namespace OrleansStore.Files.Tests.Keeping;

[Trait("Category", "Simulation"), Trait("Category", "Virtual")]
public sealed class VolumeTests
{
    private const string Folder = "/data/disk1";

    [Theory]
    [InlineData(2, Folder, true)]
    [InlineData(2, Folder, false)]
    [InlineData(1, "/data/dc1/blocks", true)]
    public void UnmountedVolume_IsLeftAlone_UntilItIsMounted(int disks, string folder, bool remembersPaths)
    {
        using var cluster = Start(datacenters: 1, disks);
        cluster.Put(1, "a", Bytes(Block));
        cluster.Await(disks, () => cluster.RecordsOf(ContentKind.Disk).Count);
        var id = IdAt(cluster, folder);
        if (!remembersPaths)
        {
            cluster.DiskOf(1).Put("/data/dc1/DISKS", "damaged"u8);
        }

        RestartUnmounted(cluster, folder);
        cluster.Restart(1);
        cluster.World.RunFor(2 * Times.AbsenceTime);

        Assert.Matches($"{folder} .*ostore disk lost {id}", Warning(cluster, ReadinessCodes.DiskUnavailable));
        Assert.Empty(cluster.Run(1, async () => await cluster.DiskOf(1).ListAsync(folder)));

        cluster.Run(1, async () => await cluster.DiskOf(1).RenameAsync($"{folder}-device", folder));
        cluster.Await(null, () => Warning(cluster, ReadinessCodes.DiskUnavailable));
        Assert.Equal(id, IdAt(cluster, folder));
        Assert.Equal(Bytes(Block), cluster.Read(1, "a"));
    }

    [Fact]
    public void EmptyFolder_BecomesANewDisk_WhenTheFormerIsDeclaredLost()
    {
        using var cluster = Start(disks: 2);
        var id = IdAt(cluster, Folder);
        RestartUnmounted(cluster, Folder);
        cluster.Await(true, () => Warning(cluster, ReadinessCodes.DiskUnavailable) is not null && cluster.Disks().Disks.Any(each => each.Disk.Id == id));

        cluster.Execute(2, new ChangeDiskRequest(id, DiskAction.Lost));

        cluster.Await(null, () => Warning(cluster, ReadinessCodes.DiskUnavailable));
        Assert.NotEqual(id, IdAt(cluster, Folder));
    }

    [Fact]
    public void ReadOnlyDisk_DoesNotStopTheStart_AndIsUsedOnceItIsWritable()
    {
        using var cluster = Start(disks: 2);
        var id = IdAt(cluster, Folder);
        cluster.DiskOf(1).Fails = static call => call.Kind != DiskOperationKind.Read && call.Path.StartsWith(Folder, StringComparison.Ordinal);

        cluster.Restart(1);
        cluster.Put(1, "a", Bytes(Block));
        cluster.Await(true, () => Warning(cluster, ReadinessCodes.DiskUnavailable)?.Contains(Folder, StringComparison.Ordinal));

        cluster.DiskOf(1).Fails = null;
        cluster.Await(null, () => Warning(cluster, ReadinessCodes.DiskUnavailable));
        Assert.Equal(id, IdAt(cluster, Folder));
    }

    [Theory]
    [InlineData(22)]
    [InlineData(30)]
    public void Datacenter_Starts_WhenTheFoldersAboveItCannotBeSynced(int error)
    {
        using var cluster = Start(datacenters: 1);
        var disk = new MemoryDisk(5)
        {
            Fails = call => call is { Kind: DiskOperationKind.SyncDirectory, Path: "/data" or "/" } ? throw new IOException("fsync failed", error) : false,
        };

        cluster.Restart(1, disk);
        cluster.Put(1, "a", Bytes(Block));

        Assert.Equal(Bytes(Block), cluster.Read(1, "a"));
    }

    [Fact]
    public void Blocks_LeaveTheReserveOfInodesToRecords()
    {
        using var cluster = Start(datacenters: 1);
        cluster.DiskOf(1).CapacityInodes = 100;
        cluster.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Null(Warning(cluster, ReadinessCodes.InodesLow));

        var puts = Enumerable.Range(0, 100).Select(i => cluster.Begin(1, () => cluster.ExecuteAsync(1, ClusterCalls.PutOf($"f{i}", Bytes(5000))))).ToList();
        cluster.RunUntil(() => puts.TrueForAll(static put => put.IsCompleted));

        var refusal = Assert.IsType<StoreException>(puts.First(static put => put.IsFaulted).Exception!.InnerException);
        Assert.Equal((ErrorCode.DiskFull, true), (refusal.Code, refusal.Message.Contains("inodes", StringComparison.Ordinal)));
        Assert.InRange(FreeInodes(cluster), 24, 49);
        cluster.Await(true, () => Warning(cluster, ReadinessCodes.InodesLow) is not null);
        cluster.Put(1, "inline", Bytes(10));
    }

    [Fact]
    public void Records_AreRefusedButCanBeDeleted_WhenOtherProgramsTakeTheInodes()
    {
        using var cluster = new VirtualCluster(new ClusterSettings { Datacenters = 1 });
        cluster.Put(1, "a", Bytes(10));
        TakeInodes(cluster);

        Assert.Equal(ErrorCode.DiskFull, Assert.Throws<StoreException>(() => cluster.Put(1, "b", Bytes(10))).Code);
        cluster.Execute(1, new DeleteFileRequest("a", FileTerms.None));

        cluster.DiskOf(1).CapacityInodes = 10_000;
        cluster.Await(null, () => Warning(cluster, ReadinessCodes.InodesLow) ?? Warning(cluster, ReadinessCodes.DiskFull));
        cluster.Put(1, "b", Bytes(10));
    }

    [Fact]
    public void Deletion_KeepsTheHistory_WhenOnlyInodesAreShort()
    {
        using var cluster = new VirtualCluster(new ClusterSettings { Datacenters = 1, BucketCount = 1 });
        var first = cluster.Put(1, "a", Bytes(10)).File.Revision;
        for (var i = 0; i < 100; i++)
        {
            cluster.Put(1, "a", Bytes(4000));
        }

        TakeInodes(cluster);
        cluster.Execute(1, new DeleteFileRequest("a", FileTerms.None));
        cluster.DiskOf(1).CapacityInodes = 10_000;
        cluster.Await(null, () => Warning(cluster, ReadinessCodes.DiskFull));
        cluster.Execute(1, new UndeleteFileRequest("a", first, FileTerms.None));

        Assert.Equal(Bytes(10), cluster.Read(1, "a"));
    }

    private static void TakeInodes(VirtualCluster cluster)
    {
        cluster.DiskOf(1).CapacityInodes = 320;
        for (var free = FreeInodes(cluster); free > 8; free--)
        {
            cluster.DiskOf(1).Put($"/other{free}", []);
        }

        cluster.Await(true, () => Warning(cluster, ReadinessCodes.InodesLow) is not null && Warning(cluster, ReadinessCodes.DiskFull) is not null);
    }

    private static long FreeInodes(VirtualCluster cluster) => cluster.Run(1, async () => await cluster.DiskOf(1).GetSpaceAsync("/")).Inodes.Available;

    private static string? Warning(VirtualCluster cluster, string code) => cluster[1].Store.Readiness.Reasons.FirstOrDefault(each => each.Code == code)?.Text;

    private static DiskId IdAt(VirtualCluster cluster, string folder) =>
        cluster.TransfersOf(1).Directory.LocalDisks.Single(disk => disk.State.Location == folder).Id;

    private static void RestartUnmounted(VirtualCluster cluster, string folder)
    {
        cluster.Run(1, async () =>
        {
            await cluster.DiskOf(1).RenameAsync(folder, $"{folder}-device");
            await cluster.DiskOf(1).CreateDirectoryAsync(folder);
        });
        cluster.Stop(1);
        cluster.Restart(1);
    }
}
