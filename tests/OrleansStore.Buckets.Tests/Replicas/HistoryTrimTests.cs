using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class HistoryTrimTests
{
    [Theory]
    [InlineData(FeatureLevels.Restore, 0)]
    [InlineData(FeatureLevels.Trimming, 16)]
    public void Shortage_HalvesTheHistoryOfAllReplicas_UntilItIsAffordable(ushort level, ulong compacted)
    {
        var group = Overwrite(level);

        group[1].Replica.AffordableHistoryBytes = 100_000;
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

    private static ReplicaGroup Overwrite(ushort level)
    {
        var group = new ReplicaGroup(featureLevel: level);
        group.Elect(1);
        for (var i = 0; i < 20; i++)
        {
            group.Write(1, Transaction.Of(ReplicaGroup.Put("status", new string('v', 10_000))));
        }

        return group;
    }
}
