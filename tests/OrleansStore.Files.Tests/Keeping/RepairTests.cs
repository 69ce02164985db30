using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Keeping;
using OrleansStore.Files.Keeping.Checks;
using OrleansStore.Files.Keeping.Keepers;
using OrleansStore.Files.Keeping.Requests;
using OrleansStore.Files.Names;
using OrleansStore.Files.Records;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Status;
using static OrleansStore.Files.Tests.Keeping.KeptStore;

namespace OrleansStore.Files.Tests.Keeping;

[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class RepairTests
{
    // With these times, the keepers of the cluster never start.
    private static readonly KeepingOptions Idle = Times with { TickInterval = TimeSpan.FromHours(1) };

    [Fact]
    public void BlocksThatADatacenterMissed_ReachItWhenItIsBack_AndUntilThenNoOtherMayStop()
    {
        using var cluster = Start();
        var third = cluster.Disks().Disks[2].Disk.Id;
        cluster.Kill(3);
        cluster.Put(1, "f", Bytes(3 * Block));
        cluster.Await("files-degraded", () => cluster.Warnings(2));
        cluster.Execute(1, new ChangeDiskRequest(third, DiskAction.Drain));
        cluster.World.RunFor(2 * Times.RefreshInterval);
        cluster.Restart(3);

        cluster.Await("too-few-copies", () => ObstaclesOf(cluster, 1));
        Assert.Equal("", ObstaclesOf(cluster, 3));
        cluster.Execute(1, new ChangeDiskRequest(third, DiskAction.Resume));

        cluster.Await("1 2 3", () => cluster.Places());
        cluster.Await("", () => ObstaclesOf(cluster, 1) + cluster.Warnings(2));
        Assert.Equal((3, 0, 0, 0), cluster.Stock());
    }

    [Fact]
    public void Copies_ThatAreDamagedInDifferentFrames_AreRepaired_AndTheCheckNamesTheFileThatCannotBe()
    {
        using var cluster = Start();
        cluster.Put(1, "mended", Bytes(Block));
        cluster.Put(1, "ruined", Bytes(Block - 1));
        cluster.Await("1 2 3", () => cluster.Places());
        cluster.CopiesOf("mended").ForEach(copy => cluster.Damage(copy, frame: copy.Datacenter.Value % 2));
        cluster.CopiesOf("ruined").ForEach(copy => cluster.Damage(copy, frame: 1));
        Assert.Equal(0, cluster.Check(readsCopies: false).FaultCount);

        Assert.Equal([(FileFaultKind.Damaged, "ruined")], cluster.Check().Faults.Select(static fault => (fault.Kind, fault.Path!)));

        cluster.Await("1 2 3, 1! 2! 3!", () => cluster.Places());
        cluster.Await("files-damaged", () => cluster.Warnings(3));
        Assert.Equal(Bytes(Block), cluster.Read(2, "mended"));
        Assert.Equal((2, 0, 0, 0), cluster.Stock());
        Assert.Equal("", ObstaclesOf(cluster, 1));
    }

    [Fact]
    public void DatacenterThatIsAway_IsReplacedOnlyAfterTheAbsenceTime()
    {
        using var cluster = Start(datacenters: 4);
        cluster.Put(1, "f", Bytes(Block));
        cluster.Await(3, () => cluster.CopiesOf("f").Count);
        var (before, away) = (cluster.Places(), cluster.CopiesOf("f").Max(static copy => copy.Datacenter.Value));

        cluster.Kill(away);
        cluster.World.RunFor(Times.AbsenceTime * 0.8);

        Assert.Equal(before, cluster.Places());
        cluster.Await(string.Join(' ', cluster.Running), () => cluster.Places());
    }

    [Fact]
    public void Copies_FollowThePolicy_ToAsynchronousDatacentersAndTheWitness_AndBack()
    {
        using var cluster = Start(datacenters: 4);
        SetPolicy(new KeyspacePolicy { Synchronous = ["dc1", "dc2"], Witness = "dc3", Asynchronous = ["dc4"] });
        cluster.Put(1, "f", Bytes(Block), "k");
        cluster.Await("1 2 4", () => cluster.Places("k"));

        SetPolicy(new KeyspacePolicy { Synchronous = ["dc1", "dc2"], Witness = "dc3", Asynchronous = [] });
        cluster.Await("1 2", () => cluster.Places("k"));
        cluster.Kill(2);
        cluster.Await("1 2 3", () => cluster.Places("k"));
        cluster.Restart(2);
        cluster.Await("1 2", () => cluster.Places("k"));
        cluster.Await("1 1 0 0", () => string.Join(' ', cluster.Numbers.Select(number => cluster.CopyFilesOf(number).Count)));

        void SetPolicy(KeyspacePolicy policy) => cluster.PutKeyspace(new KeyspaceWish("k") { Buckets = 1, Policy = policy });
    }

    [Fact]
    public void SurplusCopy_Stays_WhenTheCopyThatShouldRemainIsDamaged()
    {
        using var cluster = Start();
        cluster.PutKeyspace(new KeyspaceWish("k") { Buckets = 1 });
        cluster.Put(1, "f", Bytes(Block), "k");
        cluster.Await("1 2 3", () => cluster.Places("k"));

        // The fullest disk loses its copy first, and only that copy is intact.
        cluster.DiskOf(1).CapacityBytes = 4L << 30;
        cluster.CopiesOf("f", "k").Where(static copy => copy.Datacenter.Value > 1).ToList().ForEach(copy => cluster.Damage(copy, frame: 0));
        cluster.Await(true, () => cluster.Disks().Disks[0].Disk.FillPercent > 5);
        cluster.PutKeyspace(new KeyspaceWish("k") { Policy = new KeyspacePolicy { FileCopies = 1 } });

        cluster.Await(1, () => cluster.CopiesOf("f", "k").Count);
        Assert.Equal(Bytes(Block), cluster.Read(2, "f", "k"));
    }

    [Fact]
    public void TwoKeepers_MoveOneBlock_AndOneWins_AndNoRecordComesBack()
    {
        using var cluster = Start(times: Idle);
        cluster.Put(1, "f", Bytes(Block));
        cluster.Await("1 2 3", () => cluster.Places());
        var key = MarkDamaged(cluster);

        new[] { Move(cluster, 1, key), Move(cluster, 2, key) }.ToList().ForEach(move => cluster.Finish(move));
        Assert.Equal(("1 2 3", (1, 0, 0, 0)), (cluster.Places(), cluster.Stock()));

        MarkDamaged(cluster);
        var (late, files) = (Move(cluster, 2, key), cluster.CopyFilesOf(3).Count);
        cluster.RunUntil(() => cluster.CopyFilesOf(3).Count > files);
        cluster.Write(Operation.Delete(key));
        cluster.Finish(late);
        Assert.Empty(cluster.RecordsOf(ContentKind.Block));
    }

    [Fact]
    public void Keeper_WhoseClockIsAnHourBehindTheBucket_IsRefusedOnce_AndThenSucceeds()
    {
        using var cluster = Start(times: Idle);
        cluster.Put(1, "f", Bytes(Block));
        cluster.Await("1 2 3", () => cluster.Places());
        cluster.ProcessOf(1).Skew = cluster.ProcessOf(3).Skew = TimeSpan.FromHours(1);
        cluster.World.RunFor(TimeSpan.FromSeconds(10));
        var (key, mover) = (MarkDamaged(cluster), MoverOf(cluster, 2));

        cluster.Run(2, () => mover.TryMoveAsync(key, CancellationToken.None));
        Assert.Equal(("1 2 3!", (1, 0, 0, 0)), (cluster.Places(), cluster.Stock()));
        cluster.Run(2, () => mover.TryMoveAsync(key, CancellationToken.None));
        Assert.Equal(("1 2 3", (1, 0, 0, 0)), (cluster.Places(), cluster.Stock()));
    }

    [Fact]
    public void Keeper_ThatStandsStillUntilItsCopyIsSwept_NeverNamesIt()
    {
        using var cluster = Start(times: Idle, sweepsOften: true);
        cluster.Put(1, "f", Bytes(Block));
        cluster.Await("1 2 3", () => cluster.Places());
        var key = MarkDamaged(cluster);
        var move = Move(cluster, 2, key);
        cluster.RunUntil(() => cluster.CopyFilesOf(3).Count == 2);

        cluster.ProcessOf(2).Pause();
        cluster.Await(1, () => cluster.CopyFilesOf(3).Count);
        cluster.ProcessOf(2).Resume();
        cluster.Finish(move);

        Assert.Equal(("1 2 3!", (1, 0, 0, 0)), (cluster.Places(), cluster.Stock()));
    }

    [Fact]
    public void Copy_ThatIsMissingAfterARestart_IsMadeAnew()
    {
        using var cluster = Start();
        cluster.Put(1, "f", Bytes(Block));
        cluster.Await("1 2 3", () => cluster.Places());
        cluster.Run(3, async () => await cluster.DiskOf(3).DeleteAsync(cluster.CopyFilesOf(3).Single()));
        cluster.Stop(3);

        cluster.Restart(3);

        cluster.Await(("1 2 3", (1, 0, 0, 0)), () => (cluster.Places(), cluster.Stock()));
    }

    [Fact]
    public void Check_FindsBrokenRules_AndNothingWhileFilesMoveAndEnd()
    {
        using var cluster = Start();
        string[] paths = ["holed", "twice", "orphan", "0"];
        var files = paths.Select(path => cluster.Put(1, path, Bytes(2 * Block)).File).ToList();
        var changing = cluster.Begin(2, async () =>
        {
            for (var i = 0; i < 40; i++)
            {
                await cluster.ExecuteAsync(2, new MoveFileRequest($"{i}", $"{i + 1}", null, FileTerms.None));
                await cluster.ExecuteAsync(2, ClusterCalls.PutOf("replaced", Bytes(5000)));
            }

            return true;
        });
        while (!changing.IsCompleted)
        {
            Assert.Empty(cluster.Check().Faults);
        }

        cluster.Finish(changing);
        cluster.Write(Operation.Delete(cluster.BlocksOf(1, "holed")[0].Key));
        cluster.Write(Operation.Put(FileLimits.KeyOf("twin"), FileRecordLayout.Encode(files[1], [])));
        cluster.Write(Operation.Delete(FileLimits.KeyOf("orphan")).HandingOver());

        Assert.Equal(
            [(FileFaultKind.TwoOwners, "twice"), (FileFaultKind.MissingBlocks, "holed"), (FileFaultKind.NoOwner, (string?)null)],
            cluster.Check().Faults.Select(static fault => (fault.Kind, fault.Path)));
    }

    internal static string ObstaclesOf(VirtualCluster cluster, int number) =>
        string.Join(' ', cluster.Run(number, async () => await cluster[number].Store.AdviseStopAsync()).Obstacles.Select(static obstacle => obstacle.Code));

    private static StoreKey MarkDamaged(VirtualCluster cluster)
    {
        var block = cluster.BlocksOf(1, "f")[0];
        return cluster.WithRecords(async records =>
        {
            await records.MarkDamagedAsync(block.Key, block.Record.Copies.Single(static copy => copy.Datacenter.Value == 3).Id, CancellationToken.None);
            return block.Key;
        });
    }

    private static Task<bool> Move(VirtualCluster cluster, int number, StoreKey key) =>
        cluster.Begin(number, () => MoverOf(cluster, number).TryMoveAsync(key, CancellationToken.None));

    private static BlockMover MoverOf(VirtualCluster cluster, int number) =>
        new(new FileRecords(cluster[number].Files.Router, TimeSpan.FromSeconds(10)), cluster[number].Files.Keeping.Context);
}
