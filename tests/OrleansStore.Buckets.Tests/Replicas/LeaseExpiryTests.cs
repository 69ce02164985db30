using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class LeaseExpiryTests
{
    [Fact]
    public void KeepAlive_IsNotAnsweredFromMemory_WhileAnExpiryFollowsInsertedSettings()
    {
        var (lease, timeToLive) = (new LeaseId(7), TimeSpan.FromSeconds(4));
        var group = new ReplicaGroup(featureLevel: FeatureLevels.Coordination);
        group.Elect(1);
        group.Tick(1);
        var leader = group[1].Replica;
        var grant = Transaction.Of(Operation.Grant(lease, timeToLive));
        Assert.Equal(WriteStatus.Applied, group.Write(1, grant).Status);
        group.Tick(39);

        // One append gets the upgrade, the policy, a write of the lease and its expiry, in this order.
        leader.FeatureFloor = FeatureLevels.Restore;
        leader.Policy = new BucketPolicy(new Epoch(2), TimeSpan.Zero, TimeSpan.FromHours(1), 1 << 20);
        group.Submit(1, new WriteRequest(default, grant, group.Later));
        group.Advance(TimeSpan.FromMilliseconds(100));
        leader.Tick(group.Time);
        var append = group[1].Flush(group.Time).First(message => message.To.Value == 2 && !message.Entries.IsEmpty);
        Assert.Equal(4, append.Entries.Length);

        // All but the expiry are committed.
        group[2].Replica.Receive(group.Time, append with { Entries = append.Entries[..3] });
        group[2].Flush(group.Time).ForEach(message => leader.Receive(group.Time, message));
        group[1].Flush(group.Time);
        Assert.Equal(leader.Status.LastIndex.Previous, leader.Status.Applied);

        var keepAlive = group.Submit(1, new ReadRequest(lease.KeepAliveKey, ReadConsistency.Linearizable, group.Later));
        group[1].Flush(group.Time);

        Assert.False(group[1].HasReply(keepAlive), "The keep-alive was confirmed, but the expiry in the log was not cancelled.");
        group.Tick(10);
        Assert.Equal(ReadStatus.Found, group[1].TakeReply(keepAlive).Read!.Status);
    }
}
