using OrleansStore.Buckets.StateMachine;
using static OrleansStore.Buckets.Tests.Replicas.ReplicaGroup;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>What a leader proposes of extended transactions, and what it refuses.</summary>
[Trait("Category", "Unit")]
public sealed class ExtendedTransactionTests
{
    private static readonly Transaction Swap = new([Guard.Exists(Key("a"))], [Operation.Get(Key("a")), Put("a", "2")], otherwise: [Put("a", "1")]);

    [Fact]
    public void Leader_RaisesAnOldBucket_BeforeItProposesThem()
    {
        var identity = new RequestIdentity(RequestId.ForKey("k"));
        var group = new ReplicaGroup();
        group.Elect(1);
        group[1].Replica.FeatureFloor = FeatureLevels.Oldest;
        Assert.False(group.Write(1, Swap, identity).Succeeded);
        Assert.True(group.Write(1, Swap).Succeeded);
        Assert.False(group.Write(1, Swap, identity).Succeeded);
    }

    [Fact]
    public void Leader_RefusesRanges_ThatAreTooLarge()
    {
        var group = new ReplicaGroup(featureLevel: FeatureLevels.Coordination);
        group.Elect(1);
        for (var i = 0; i <= StoreLimits.MaxRangeRecords; i += StoreLimits.MaxOperations)
        {
            group.Write(1, new Transaction([], [.. Enumerable.Range(i, StoreLimits.MaxOperations).Select(n => Put($"p/{n}", "1"))]));
        }

        Assert.Equal(WriteStatus.RangeTooLarge, group.Write(1, Transaction.Of(Operation.CountRange(Key("p/")))).Status);
        Assert.Equal(WriteStatus.RangeTooLarge,
            group.Write(1, Transaction.Of(Put("a", "1"), Guard.CompareRange(Key("p/"), CompareField.Version, CompareOperator.Equal, 1))).Status);
        Assert.Equal(WriteStatus.Applied, group.Write(
            1, Transaction.Of(Operation.GetRange(Key("p/")), Guard.CompareRange(Key("p/"), CompareField.Count, CompareOperator.Greater, 5000))).Status);
    }
}
