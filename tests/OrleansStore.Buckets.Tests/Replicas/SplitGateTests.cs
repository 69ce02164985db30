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

        Assert.Equal((isEmpty, isEmpty), (group[1].Replica.State.ErrandCount == 0, group[2].Replica.Split.IsPending));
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
        Assert.False(group[1].Replica.Split.IsPending);

        (group[2].IsCut, group[3].IsCut) = (false, false);
        group.Tick(8);
        Assert.True(group[1].Replica.Split.IsPending);
    }

    // An expiry that is appended behind the split would be unknown to the tenure that begins after it.
    [Fact]
    public void KeepAlive_GivesTheWholeTime_WhenHalfOfItPassesDuringASplit()
    {
        var (group, range) = (new ReplicaGroup(featureLevel: FeatureLevels.Trimming), new HashRange(Number: 0, FoundingBits: 0, Splits: 0));
        var lease = Enumerable.Range(1, 100).Select(static id => new LeaseId((ulong)id)).First(id => range.Kept.Contains(id.Key.Namespace, id.Key.Bytes.Span));
        group.Elect(1);
        group.Tick(1);
        group.Write(1, Transaction.Of(Operation.Grant(lease, TimeSpan.FromSeconds(8))));
        group[1].Replica.SplitGate.Begin(range, group.Time.Now);
        group.Tick(2);

        // Half of the time passes while the replicas divide their records, and later entries do not reach the followers.
        group.Delays = static message => !message.Entries.IsEmpty;
        group.Tick(90);
        var token = group.Submit(1, new ReadRequest(lease.KeepAliveKey, ReadConsistency.Linearizable, group.Later) { Splits = 1 });
        Array.ForEach([1, 2, 3], id => group[id].Divide());
        group.Settle();
        Assert.Equal(ReadStatus.Found, group[1].TakeReply(token).Read!.Status);

        group.Delays = null;
        group.DeliverDelayed();
        group.Tick(159);
        Assert.True(group[1].Replica.State.Records.TryGet(lease.Key, out _));
    }
}
