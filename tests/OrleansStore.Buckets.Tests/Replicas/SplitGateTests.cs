using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class SplitGateTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Split_IsProposed_OnlyWithAnEmptyOutbox(bool isEmpty)
    {
        var (group, lease) = (new ReplicaGroup(featureLevel: FeatureLevels.Trimming), new LeaseId(7));
        group.Elect(1);
        group.Tick(1);
        group.Write(1, Transaction.Of(Operation.Grant(lease, TimeSpan.FromHours(1))));
        if (!isEmpty)
        {
            group.Write(1, Transaction.Of(Operation.Put(lease.KeyOf(new BucketId(1)), default), Guard.Exists(lease.Key)));
        }

        group[1].Replica.SplitGate.Begin(new HashRange(Number: 0, FoundingBits: 1, Splits: 0), group.Time.Now);
        group.Tick(2);

        Assert.Equal((isEmpty, isEmpty), (group[1].Replica.State.ErrandCount == 0, group[2].Replica.SplitBarrier.IsPending));
    }

    [Fact]
    public void Split_IsProposed_OnlyWhenTheWholeLogIsApplied()
    {
        var group = new ReplicaGroup(featureLevel: FeatureLevels.Trimming);
        group.Elect(1);
        group.Tick(1);
        (group[2].IsCut, group[3].IsCut) = (true, true);
        group.Submit(1, new WriteRequest(default, Transaction.Of(ReplicaGroup.Put("a", "1")), group.Later));
        group.Settle();

        group[1].Replica.SplitGate.Begin(new HashRange(Number: 0, FoundingBits: 1, Splits: 0), group.Time.Now);
        group.Tick(2);
        Assert.False(group[1].Replica.SplitBarrier.IsPending);

        (group[2].IsCut, group[3].IsCut) = (false, false);
        group.Tick(8);
        Assert.True(group[1].Replica.SplitBarrier.IsPending);
    }
}
