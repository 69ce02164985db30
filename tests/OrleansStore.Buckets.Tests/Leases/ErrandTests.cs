using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Replicas;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Tests.Leases;

/// <summary>What the home of a lease has another bucket do: each errand once, in order, whatever happens to its copies.</summary>
[Trait("Category", "Unit")]
public sealed class ErrandTests
{
    private const int Second = 20;
    private static readonly BucketId Home = new(3);
    private static readonly BucketId Other = new(9);
    private static readonly LeaseId Lease = new(7);

    private readonly ReplicaGroup _home = new(featureLevel: FeatureLevels.Coordination);
    private readonly ReplicaGroup _other = new(featureLevel: FeatureLevels.Coordination);

    public ErrandTests()
    {
        foreach (var group in new[] { _home, _other })
        {
            group.Elect(1);
            group.Tick(1);
        }

        Assert.Equal(WriteStatus.Applied, _home.Write(1, Transaction.Of(Operation.Grant(Lease, TimeSpan.FromHours(1)))).Status);
    }

    [Fact]
    public void Put_IsTaken_OnceTheHomeHasMadeTheLeaseKnown()
    {
        Assert.Equal(WriteStatus.LeaseEnded, Put("a"));
        Note();
        Assert.Equal(WriteStatus.LeaseEnded, Put("a"));
        DeliverAll();
        Assert.Equal(WriteStatus.Applied, Put("a"));
    }

    [Fact]
    public void Records_GoAtOneRevision_WhenTheLeaseEndsInItsHome()
    {
        Note();
        DeliverAll();
        Put("a");
        Put("b");
        var before = _other[1].Replica.State.Revision;
        End();
        DeliverAll();
        Assert.Equal((false, false, before.Next), (Has("a"), Has("b"), _other[1].Replica.State.Revision));
        Assert.Equal(WriteStatus.LeaseEnded, Put("c"));
        Assert.Equal(0, _home[1].Replica.State.ErrandCount);
    }

    // The copy of "open" that comes after "end" would have the lease's records stay for ever.
    [Fact]
    public void LateCopy_DoesNotOpenAnEndedLeaseAgain()
    {
        Note();
        var open = Take();
        Deliver(open);
        End();
        DeliverAll();
        for (var i = 0; i < 3; i++)
        {
            Assert.NotNull(Send(open));
            Assert.Equal(WriteStatus.LeaseEnded, Put("a"));
        }
    }

    [Fact]
    public void Errands_StayInOrder_WhenAcknowledgementsAreLost()
    {
        Note();
        var open = Take();
        Send(open);
        _home[1].Replica.CompleteErrands(_home.Time, Other, performed: null);
        End();
        DeliverAll();
        Assert.Equal((WriteStatus.LeaseEnded, 0), (Put("a"), _home[1].Replica.State.ErrandCount));
    }

    [Fact]
    public void Bucket_StaysAwakeAndDue_WhileAnErrandIsNotDelivered()
    {
        Note();
        End();
        for (var i = 0; i < 60; i++)
        {
            _home.Tick(Second);
            foreach (var errands in _home[1].Errands)
            {
                _home[1].Replica.CompleteErrands(_home.Time, errands.Target, performed: null);
            }

            Assert.InRange(_home[1].Errands.Count, 1, 10);
            _home[1].Errands.Clear();
        }

        Assert.Equal(HibernationPhase.Awake, _home[1].Replica.Status.Hibernation);
        Assert.All([1, 2, 3], member => Assert.NotNull(_home[member].Replica.WakeAt));
        _home.Tick(Second);
        DeliverAll();
        _home.Tick(10 * Second);
        Assert.Equal((HibernationPhase.Asleep, null), (_home[1].Replica.Status.Hibernation, _home[1].Replica.WakeAt));
    }

    [Fact]
    public void NewLeader_DeliversWhatTheOldOneDidNot()
    {
        Note();
        _home[1].IsCut = true;
        _home.Tick(3 * Second);
        _home.Elect(2);
        DeliverAll(leader: 2);
        Assert.Equal(WriteStatus.Applied, Put("a"));
    }

    // A leader that has lost its majority believes that the first errand was never delivered, while the next one has delivered both.
    [Fact]
    public void FormerLeader_CannotMixUpTheOrder()
    {
        Note();
        var open = Take();
        _home[1].IsCut = true;
        _home.Tick(3 * Second);
        _home.Elect(2);
        _home.Write(2, Transaction.Of(Operation.Delete(Lease.Key)));
        DeliverAll(leader: 2);
        _home[1].Replica.CompleteErrands(_home.Time, Other, Send(open));
        _home[1].IsCut = false;
        _home.Tick(3 * Second);
        DeliverAll(leader: 2);
        Assert.Equal(WriteStatus.LeaseEnded, Put("a"));
    }

    // The other bucket remembers errands that the home has forgotten, or the other way round: the numbers go on from what the other one has.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Errands_AreNumberedAnew_AfterOneBucketWasPutBack(bool isHomePutBack)
    {
        Note();
        DeliverAll();
        var young = new ReplicaGroup(featureLevel: FeatureLevels.Coordination);
        young.Elect(1);
        young.Tick(1);
        young.Advance(TimeSpan.FromMinutes(1));
        var (home, other) = isHomePutBack ? (young, _other) : (_home, young);
        if (isHomePutBack)
        {
            home.Write(1, Transaction.Of(Operation.Grant(new LeaseId(8), TimeSpan.FromHours(1))));
        }

        var lease = new LeaseId(isHomePutBack ? 8UL : 7UL);
        Assert.Equal(WriteStatus.Applied, home.Write(1, Transaction.Of(Operation.Put(lease.KeyOf(Other), default), Guard.Exists(lease.Key))).Status);
        DeliverAll(home, other, leader: 1);
        Assert.Equal(WriteStatus.Applied, other.Write(1, Transaction.Of(Operation.Put(ReplicaGroup.Key("a"), default, owner: lease.Owner))).Status);
    }

    [Fact]
    public void Snapshot_HoldsLeasesAndErrands()
    {
        Note();
        var copy = Make.Decode(Make.Encode(_home[1].Replica.State.TakeView()));
        Assert.Equal((1, 1), (copy.LeaseCount, copy.ErrandCount));
        Assert.Equal([Other], copy.OutboxTargets());
        Assert.Equal(_home[1].Replica.State.NextDelivery(Other).Last, copy.NextDelivery(Other).Last);
    }

    // Both change the mark of the last errand for the other bucket, at one revision.
    [Fact]
    public void Snapshot_IsRead_WhenTwoLeasesEndedAtOnce()
    {
        Note();
        _home.Write(1, Transaction.Of(Operation.Grant(new LeaseId(8), TimeSpan.FromHours(1))));
        _home.Write(1, Transaction.Of(Operation.Put(new LeaseId(8).KeyOf(Other), default)));
        _home.Write(1, new Transaction([], [Operation.Delete(Lease.Key), Operation.Delete(new LeaseId(8).Key)]));
        Assert.Equal(4, Make.Decode(Make.Encode(_home[1].Replica.State.TakeView())).ErrandCount);
    }

    [Fact]
    public void Delivery_IsTaken_WhereThereIsNoRoomForWrites()
    {
        Note();
        foreach (var member in new[] { 1, 2, 3 })
        {
            _other[member].Replica.RefusesWritesWith = WriteStatus.DiskFull;
        }

        Assert.Equal(WriteStatus.DiskFull, Put("a"));
        DeliverAll();
        Assert.Equal(0, _home[1].Replica.State.ErrandCount);
    }

    private void Note() =>
        Assert.Equal(WriteStatus.Applied, _home.Write(1, Transaction.Of(Operation.Put(Lease.KeyOf(Other), default), Guard.Exists(Lease.Key))).Status);

    private void End() => Assert.Equal(WriteStatus.Applied, _home.Write(1, Transaction.Of(Operation.Delete(Lease.Key))).Status);

    private WriteStatus Put(string key) => _other.Write(1, Transaction.Of(Operation.Put(ReplicaGroup.Key(key), Make.Value("1"), owner: Lease.Owner))).Status;

    private bool Has(string key) => _other[1].Replica.State.Records.TryGet(ReplicaGroup.Key(key), out _);

    private ErrandDelivery Take()
    {
        var errands = Assert.Single(_home[1].Errands);
        _home[1].Errands.Clear();
        return errands;
    }

    private ErrandMark? Send(ErrandDelivery errands) => errands.ReadAnswer(_other.Write(1, errands.ToTransaction(Home)));

    private void Deliver(ErrandDelivery errands) => _home[1].Replica.CompleteErrands(_home.Time, errands.Target, Send(errands));

    private void DeliverAll(int leader = 1) => DeliverAll(_home, _other, leader);

    private static void DeliverAll(ReplicaGroup home, ReplicaGroup other, int leader)
    {
        for (var rounds = 0; home[leader].Replica.State.ErrandCount > 0; rounds++)
        {
            Assert.True(rounds < 100, "the errands are never done");
            home.Tick(5);
            foreach (var errands in home[leader].Errands.ToArray())
            {
                home[leader].Errands.Remove(errands);
                home[leader].Replica.CompleteErrands(home.Time, errands.Target, errands.ReadAnswer(other.Write(1, errands.ToTransaction(Home))));
            }

            home.Settle();
        }
    }
}
