using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Replicas;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Tests.Leases;

/// <summary>Local and long leases in a group of three replicas, in ticks of 50 ms. The group falls asleep after 5 s without requests.</summary>
[Trait("Category", "Unit")]
public sealed class LocalLeaseReplicaTests
{
    private const int Second = 20;

    private static readonly LeaseId Lease = LocalLease.IdOf(7);

    private readonly ReplicaGroup _group = new(
        static options => new BucketReplicaOptions { Raft = options.Raft, HibernateAfter = options.HibernateAfter, StallPatience = TimeSpan.FromMinutes(10) },
        FeatureLevels.Restore);

    private ulong _nonce;

    public LocalLeaseReplicaTests()
    {
        _group.Elect(1);
        _group.Tick(1);
        _group.Write(1, Transaction.Of(ReplicaGroup.Put("first", "1")));
    }

    private BucketState State => _group[1].Replica.State;

    // 1. A revoke and a new grant of the same id are in the log. 2. The leader proposes the end of the first lease behind them. 3. All three are applied.
    [Fact]
    public void EndOfAnEarlierLease_NeitherEndsNorImmortalizesTheNextOneWithItsId()
    {
        _group.Write(1, Grant(new LocalLease(TimeSpan.FromSeconds(2))));
        (_group[3].IsCut, _group[2].HoldsWrites) = (true, true);
        _group.Submit(1, new WriteRequest(default, Transaction.Of(Operation.Delete(Lease.Key)), _group.Later));
        _group.Submit(1, new WriteRequest(default, Grant(new LocalLease(TimeSpan.FromSeconds(8))), _group.Later));
        _group.Settle();
        var log = _group[1].Replica.Status.LastIndex;
        _group.Tick(Second + 2);
        Assert.Equal(log.Next, _group[1].Replica.Status.LastIndex);
        ReleaseFollower();

        _group.Tick(3 * Second);
        Assert.Equal(TimeSpan.FromSeconds(8), Describe().TimeToLive);
        _group.Tick(4 * Second);
        Assert.Equal(1, Math.Round(Describe().Remaining!.Value.TotalSeconds));
        _group.Tick(3 * Second);
        Assert.Equal(0, State.LeaseCount);
    }

    [Fact]
    public void KeepAliveOfAnEarlierLease_DoesNotReplaceTheNextOneWithItsId()
    {
        _group.Write(1, Grant(new LocalLease(TimeSpan.FromSeconds(4))));
        _group.Tick(3 * Second);
        (_group[3].IsCut, _group[2].HoldsWrites) = (true, true);
        _group.Submit(1, new WriteRequest(default, Transaction.Of(Operation.Delete(Lease.Key)), _group.Later));
        _group.Submit(1, new WriteRequest(default, Grant(new LocalLease(TimeSpan.FromSeconds(60))), _group.Later));
        _group.Submit(1, new ReadRequest(Lease.KeepAliveKey, ReadConsistency.Linearizable, _group.Later));
        _group.Settle();

        ReleaseFollower();

        Assert.Equal(TimeSpan.FromSeconds(60), Describe().TimeToLive);
    }

    [Fact]
    public void RemainingTime_IsKnown_WhileTheEndIsBeingWritten()
    {
        _group.Write(1, Grant(new LocalLease(TimeSpan.FromSeconds(8))));
        (_group[3].IsCut, _group[2].HoldsWrites) = (true, true);
        _group.Tick(5 * Second);

        Assert.Equal(3, Math.Round(Describe().Remaining!.Value.TotalSeconds));
    }

    [Fact]
    public void ReleaseAndLockDelay_SurviveLeaderChanges_AndOnlyTheReleaseTakesARevision()
    {
        _group.Write(1, Grant(new LocalLease(TimeSpan.FromSeconds(4), LeaseEnd.Release, TimeSpan.FromSeconds(6))));
        var key = ReplicaGroup.Key("a");
        var put = _group.Write(1, Transaction.Of(Operation.Put(key, Make.Value("1"), owner: Lease.Owner)));
        var acquire = Transaction.Of(ReplicaGroup.Put("a", "2"), Guard.NotExists(LockDelay.KeyOf(key)));

        Transfer(1, 2);
        _group.Tick(3 * Second);
        Assert.Equal(Lease.Owner, _group.Read(2, "a").Record!.Owner);
        _group.Tick(3 * Second);
        Assert.Equal((null, put.Revision.Next), (_group.Read(2, "a").Record!.Owner, State.Revision));

        Transfer(2, 3);
        _group.Tick(3 * Second);
        Assert.Equal(WriteStatus.PreconditionFailed, _group.Write(3, acquire).Status);
        _group.Tick(3 * Second);
        Assert.Equal(put.Revision.Next.Next, _group.Write(3, acquire).Revision);
    }

    [Fact]
    public void EndlessLease_LetsItsBucketSleep()
    {
        _group.Write(1, Grant(new LocalLease(LocalLease.Endless)));

        _group.Tick(8 * Second);

        Assert.Equal((HibernationPhase.Asleep, 1), (_group[1].Replica.Status.Hibernation, State.LeaseCount));
        Assert.True(_group[1].Replica.WakeAt - _group.Time.Wall > LocalLease.MaxTimeToLive);
    }

    private Transaction Grant(LocalLease terms) => Transaction.Of(terms.Grant(Lease, ++_nonce), Guard.NotExists(Lease.Key));

    private LeaseState Describe() => LeaseState.Of(_group.Ask(1, new ReadRequest(Lease.StateKey, ReadConsistency.Linearizable, _group.Later)).Read!.Record!);

    private void ReleaseFollower()
    {
        _group[2].HoldsWrites = false;
        _group[2].Replica.CompleteWrite(_group.Time, _group[2].Writes[^1].Token);
        _group.Settle();
    }

    private void Transfer(int from, int to)
    {
        _group[from].Replica.TransferLeadership(_group.Time, new ReplicaId((ulong)to));
        _group.Settle();
        Assert.Equal(RaftRole.Leader, _group[to].Replica.Status.Role);
    }
}
