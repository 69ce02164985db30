using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class HistoryTrimTests
{
    [Theory]
    [InlineData(FeatureLevels.Restore, 0)]
    [InlineData(FeatureLevels.Trimming, 16)]
    public void Shortage_HalvesTheHistoryOfAllReplicas_ButSparesRecentChanges(ushort level, ulong compacted)
    {
        var group = Overwrite(level);

        group[1].Replica.AffordableHistoryBytes = 100_000;
        group.Tick(5);
        Assert.Equal(Revision.None, group[1].Replica.State.CompactedRevision);
        group.SetWallClocks(TimeSpan.FromSeconds(20));
        group.Tick(20);

        Assert.All([1, 2, 3], id => Assert.Equal(compacted, group[id].Replica.State.CompactedRevision.Value));
    }

    [Theory]
    [InlineData(FeatureLevels.Restore, 0)]
    [InlineData(FeatureLevels.Trimming, 14)]
    public void Compaction_DropsTheEarlierRevisions(ushort level, ulong compacted)
    {
        var group = Overwrite(level);

        group.Write(1, new Transaction(new OrderedTransaction([OrderedStep.Compact(new Revision(15))])));

        Assert.Equal(compacted, group[1].Replica.State.CompactedRevision.Value);
    }

    [Fact]
    public void Shortage_DropsRecentChangesToo_AboveTheDefaultSize()
    {
        var group = Overwrite(FeatureLevels.Trimming, valueBytes: 500_000);

        group[1].Replica.AffordableHistoryBytes = 0;
        group.Tick(20);

        Assert.InRange(group[2].Replica.State.HistoryBytes, 3 << 20, 4 << 20);
    }

    [Theory]
    [InlineData(FeatureLevels.Growth, false), InlineData(FeatureLevels.Hardening, true)]
    public void DeletionOnAFullDisk_DropsTheHistoryThatKeepsItsValue(ushort level, bool isDropped)
    {
        var group = Overwrite(level, valueBytes: 300_000);
        group[1].Replica.RefusesWritesWith = WriteStatus.DiskFull;
        group.Tick(5);
        Assert.Equal(20, group[1].Replica.State.HistoryCount);

        group.Write(1, Transaction.Of(Operation.Delete(StoreKey.FromText("status"))));
        group.Tick(5);

        Assert.All([1, 2, 3], id => Assert.Equal(isDropped, group[id].Replica.State.HistoryBytes == 0));
    }

    [Theory]
    [InlineData(PartVerdict.Commit, true), InlineData(PartVerdict.Abort, false)]
    public void DeletionAcrossBuckets_DropsTheHistoryOnAFullDisk_IfItCommits(PartVerdict verdict, bool isDropped)
    {
        var group = Overwrite(FeatureLevels.Hardening, valueBytes: 300_000);
        group[1].Replica.RefusesWritesWith = WriteStatus.DiskFull;
        var part = new TransactionPart(
            new PartId(group.Time.Wall, 1), [new Participant(new BucketId(5), new WallTime(1))], TimeSpan.FromSeconds(1),
            new RequestIdentity(RequestId.ForKey("delete")), Transaction.Of(Operation.Delete(StoreKey.FromText("status"))));

        group.Ask(1, new PartRequest(new PrepareCommand(WallTime.Zero, part), Waits: false, group.Later));
        group.Ask(1, new PartRequest(new ResolveCommand(WallTime.Zero, part.Id, verdict), Waits: false, group.Later));
        group.Tick(5);

        Assert.All([1, 2, 3], id => Assert.Equal(isDropped, group[id].Replica.State.HistoryBytes == 0));
    }

    [Theory]
    [InlineData("missing", "status"), InlineData("status", "missing")]
    public void DeletionOnAFullDisk_KeepsTheHistory_IfItDeletesNothing(string deleted, string required)
    {
        var group = Overwrite(FeatureLevels.Hardening, valueBytes: 300_000);
        group[1].Replica.RefusesWritesWith = WriteStatus.DiskFull;
        var deletion = Transaction.Of(Operation.Delete(StoreKey.FromText(deleted)), Guard.Exists(StoreKey.FromText(required)));

        group.Ask(1, new WriteRequest(new RequestIdentity(RequestId.ForKey("delete")), deletion, group.Later));
        group.Tick(5);

        Assert.All([1, 2, 3], id => Assert.Equal(20, group[id].Replica.State.HistoryCount));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void DeletionOnAFullDisk_DropsAndCountsTheHistory_OnlyIfThatCanFreeEnough(bool canFree)
    {
        var group = Overwrite(FeatureLevels.Hardening, valueBytes: 300_000);
        group[1].Replica.RefusesWritesWith = WriteStatus.DiskFull;
        group[1].Replica.Conditions.CanFreeEnoughSpace = () => canFree;

        group.Write(1, Transaction.Of(Operation.Delete(StoreKey.FromText("status"))));
        group.Tick(5);

        Assert.Equal(canFree ? 0 : 21, group[1].Replica.State.HistoryCount);
        Assert.Equal(canFree, group[1].Replica.State.DroppedHistory is { ForDisk: >= 20 * 300_000, ForMemory: 0 });
    }

    [Fact]
    public void DeletionOnAFullDisk_KeepsTheHistory_IfAHealthyReplicaCanLead()
    {
        var group = Overwrite(FeatureLevels.Hardening, valueBytes: 300_000);
        group[1].Replica.RefusesWritesWith = WriteStatus.DiskFull;
        group[1].Replica.Spared = [group[1].Replica.Core.Id];

        group.Write(1, Transaction.Of(Operation.Delete(StoreKey.FromText("status"))));
        group.Tick(5);

        Assert.All([1, 2, 3], id => Assert.Equal(21, group[id].Replica.State.HistoryCount));
    }

    private static ReplicaGroup Overwrite(ushort level, int valueBytes = 10_000)
    {
        var group = new ReplicaGroup(featureLevel: level);
        group.Elect(1);
        group[1].Replica.Policy = new BucketPolicy(new Epoch(2), TimeSpan.Zero, TimeSpan.FromHours(1), 256 << 20);
        for (var i = 0; i < 20; i++)
        {
            group.Write(1, Transaction.Of(ReplicaGroup.Put("status", new string('v', valueBytes))));
        }

        return group;
    }
}
