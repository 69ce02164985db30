using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class WriteAdmissionTests
{
    [Fact]
    public void Leader_ProposesNoTransactionThatKeepsTooManyValues_BelowLevel5()
    {
        var group = new ReplicaGroup(featureLevel: FeatureLevels.Tables);
        group.Elect(1);
        group.Tick(1);
        StoreKey[] keys = [.. "abcd".Select(static letter => ReplicaGroup.Key($"{letter}"))];
        Array.ForEach(keys, key => group.Write(1, Transaction.Of(Operation.Put(key, new byte[1_000_000]))));
        OrderedStep[] steps = [.. keys.Select(static key => OrderedStep.Put(Operation.Put(key, default), PutOptions.KeepValue, 0))];
        var last = group[1].Replica.LastIndex;

        Assert.Equal(WriteStatus.RangeTooLarge, Run(OrderedStep.If([], [.. steps[1..]], []), steps[0]));
        Assert.Equal(last, group[1].Replica.LastIndex);
        Assert.Equal(WriteStatus.Applied, Run(OrderedStep.If([], [.. steps[1..]], [.. steps[1..]])));

        WriteStatus Run(params OrderedStep[] all) => group.Write(1, new Transaction(new OrderedTransaction([.. all]))).Status;
    }
}
