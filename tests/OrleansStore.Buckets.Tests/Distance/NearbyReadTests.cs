using OrleansStore.Buckets.Tests.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Placement.Hashing;
using static OrleansStore.Buckets.Tests.Distance.DistanceSteps;

namespace OrleansStore.Buckets.Tests.Distance;

/// <summary>Linearizable reads on a follower, with and without a read lease.</summary>
[Trait("Category", "Unit")]
public sealed class NearbyReadTests
{
    private readonly ReplicaGroup _group = Start();

    [Fact]
    public void Follower_AsksTheLeader_WhenItHasNoLease()
    {
        _group.Write(1, Transaction.Of(Make.Put("x", "new")));
        _group.Delays = _ => true;

        Assert.Equal("new", Text(_group.AskAfterDelay(2, _group.Reading("x"))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Holder_FirstAppliesTheIndexOfItsGrant(bool isOnlyOffered)
    {
        // The first request finds the follower behind and is refused. By the second, it has that entry but lacks the next one.
        _group.DelayAcknowledgements();
        _group.SubmitWaiting(1, _group.Writing(Make.Put("y", "new"), "first"));
        _group[2].Replica.Conditions.ReadsLocally = true;
        _group.Tick(1);
        _group.DeliverDelayed();
        _group.Delays = message => message is { Type: RaftMessageType.Append, To.Datacenter: 2 }
            || (isOnlyOffered && message.Type == RaftMessageType.AppendResponse);
        _group.Submit(1, _group.Writing(Make.Put("x", "new")) with { Nearby = new DatacenterId(3) });
        _group.AcquireLease();
        Assert.Equal("new", _group[3].Replica.State.ValueOf("x"));

        Assert.Equal("new", Text(_group.AskAfterDelay(2, _group.Reading("x"))));
    }

    [Fact]
    public void Holder_WaitsOnlyForConflictingEntriesInItsLog()
    {
        _group.AcquireLease();
        DelayAllButEntries();
        Assert.Equal(WriteStatus.Applied, _group.Write(1, Transaction.Of(Make.Put("x", "new"))).Status);

        Assert.Equal("old", Text(_group.Ask(2, _group.Reading("y"))));
        Assert.Equal("new", Text(_group.AskAfterDelay(2, _group.Reading("x"))));
    }

    [Fact]
    public void Holder_RefusesOnlyReadsThatWouldWait_AfterOneHasTimedOut()
    {
        _group.AcquireLease();
        DelayAllButEntries();
        _group.Write(1, Transaction.Of(Make.Put("x", "new")));
        _group.SubmitWaiting(2, _group.Reading("x") with { Deadline = _group.Time.Now + TimeSpan.FromMilliseconds(1) });
        _group.Tick(1);

        Assert.Equal(ReadStatus.NotLeader, _group.Ask(2, _group.Reading("x")).Read!.Status);
        Assert.Equal("old", Text(_group.Ask(2, _group.Reading("y"))));
    }

    [Fact]
    public void Holder_LeavesTheKeyOfAPreparedTransactionToTheLeader()
    {
        _group.AcquireLease();
        DelayAllButEntries();
        _group.Ask(1, _group.Preparing(Make.Put("x", "new"), out _));

        Assert.Equal(ReadStatus.NotLeader, _group.AskAfterDelay(2, _group.Reading("x")).Read!.Status);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void WaitingRead_IsRefused_WhenTheBucketSplits(bool hasLease)
    {
        if (hasLease)
        {
            _group.AcquireLease();
        }

        _group[1].Replica.SplitGate.Begin(new HashRange(Number: 0, FoundingBits: 1, Splits: 0), _group.Time.Now);
        _group.Tick(2);
        var token = _group.SubmitWaiting(2, _group.Reading("x"));
        _group[2].Divide();
        _group.Settle();

        Assert.Equal(ReadStatus.NotLeader, _group[2].TakeReply(token).Read!.Status);
    }

    [Fact]
    public void Group_SleepsOnlyWhenLocalReadsStop_AndTheNextReadWakesIt()
    {
        _group.AcquireLease();
        for (var second = 0; second < 8; second++)
        {
            _group.Tick(20);
            Assert.True(_group[1].Replica.IsAwakeLeader);
            Assert.Equal("old", Text(_group.Ask(2, _group.Reading("x"))));
        }

        _group.Tick(7 * 20);
        Assert.Equal(HibernationPhase.Asleep, _group[2].Replica.Status.Hibernation);
        Assert.Equal("old", Text(_group.Ask(2, _group.Reading("x"))));
    }

    // The follower stores the next entry, but does not learn of its commit.
    private void DelayAllButEntries() => _group.Delays = message => message is { To.Datacenter: 2, Entries.IsEmpty: true };
}
