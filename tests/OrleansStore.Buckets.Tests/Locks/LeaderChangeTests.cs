using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Replicas;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Tests.Locks;

/// <summary>Locks and leases while leaders change more often than their time to live. A tick is 50 ms.</summary>
[Trait("Category", "Unit")]
public sealed class LeaderChangeTests
{
    private const int Second = 20;

    private ReplicaGroup _group = Start(FeatureLevels.Restore);
    private int _leader = 1;
    private ulong _lastNonce;

    private BucketState State => _group[_leader].Replica.State;

    [Theory]
    [InlineData(2)]
    [InlineData(3 * Second)]
    public void Lease_OfADeadClient_EndsOneTimeToLiveAfterTheFirstChange(int ticksPerLeader)
    {
        _group.Write(1, Transaction.Of(Operation.Grant(new LeaseId(7), TimeSpan.FromSeconds(21))));
        ChangeLeaders(seconds: 21, ticksPerLeader);
        Assert.Equal(1, State.LeaseCount);
        ChangeLeaders(seconds: 3, ticksPerLeader);
        Assert.Equal(0, State.LeaseCount);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3 * Second)]
    public void Lock_OfADeadHolder_EndsOneTimeToLiveAfterTheFirstChange(int ticksPerLeader)
    {
        Take(seconds: 22);
        ChangeLeaders(seconds: 21, ticksPerLeader);
        Assert.Equal(1, State.LockCount);
        ChangeLeaders(seconds: 3, ticksPerLeader);
        Assert.Equal(0, State.Records.Count);
    }

    [Fact]
    public void LockAndLease_OfALiveClient_KeepTheWholeTimeOfEveryKeepAlive()
    {
        var (token, lease) = (Take(seconds: 10), new LeaseId(7));
        _group.Write(1, Transaction.Of(Operation.Grant(lease, TimeSpan.FromSeconds(10))));
        for (var i = 0; i < 5; i++)
        {
            ChangeLeaders(seconds: 9, ticksPerLeader: Second);
            _group.Tick(Second - 1);
            Assert.Equal((ReadStatus.Found, ReadStatus.Found), (Read(token.Key).Status, Read(lease.KeepAliveKey).Status));
        }
    }

    [Fact]
    public void Lock_DoesNotDependOnWallClocks()
    {
        var token = Take(seconds: 10);
        ChangeLeaders(seconds: 2, ticksPerLeader: Second);
        _group.SetWallClocks(TimeSpan.FromDays(1));
        ChangeLeaders(seconds: 7, ticksPerLeader: Second);
        Assert.Equal(ReadStatus.Found, Read(token.Key).Status);
    }

    [Fact]
    public void DeadWaiter_LeavesTheQueue()
    {
        Take(seconds: 60);
        Take(seconds: 3600);
        ChangeLeaders(seconds: 6, ticksPerLeader: Second);
        Assert.Equal(1, State.LockCount);
    }

    [Fact]
    public void DeadWaiter_WhoseTurnCame_DoesNotBecomeAHolderAtTheNextLeader()
    {
        var holder = Take(seconds: 60);
        var waiter = Take(seconds: 3600);
        _group.Submit(1, new ReadRequest(waiter.Key, ReadConsistency.Linearizable, _group.Later));
        _group.Write(1, Transaction.Of(Operation.Delete(holder.Key)));
        _group.Tick(Second + 1);
        ChangeLeaders(seconds: 5, ticksPerLeader: Second);
        Assert.Equal(0, State.Records.Count);
    }

    // After a restart no replica knows when it first applied the checkpoint, so only the written remaining time counts.
    [Fact]
    public void Lock_OfADeadHolder_Ends_WhenAllReplicasRestartAgainAndAgain()
    {
        Take(seconds: 20);
        for (var i = 0; i < 7; i++)
        {
            Assert.True(i > 3 || State.LockCount == 1);
            for (var member = 1; member <= 3; member++)
            {
                // A member restarts from its list of writes, and begins a new list.
                var stored = _group[member].Writes;
                _group.Restart(member);
                _group[member].Writes.InsertRange(0, stored);
            }

            _group.Advance(TimeSpan.FromSeconds(2));
            _group.Elect(1);
            _group.Tick(5 * Second);
        }

        Assert.Equal(0, State.LockCount);
    }

    [Fact]
    public void KeepAlive_IsNotAnswered_WhileACheckpointIsInFlight()
    {
        var token = Take(seconds: 10);
        _group.Tick((5 * Second) - 2);
        (_group[2].HoldsWrites, _group[3].HoldsWrites) = (true, true);
        _group.Tick(4);

        var keepAlive = _group.Submit(1, new ReadRequest(token.Key, ReadConsistency.Linearizable, _group.Later));
        _group.Settle();
        Assert.False(_group[1].HasReply(keepAlive));

        _group[2].HoldsWrites = false;
        _group[2].Replica.CompleteWrite(_group.Time, _group[2].Writes[^1].Token);
        _group.Settle();
        Assert.Equal((ReadStatus.Found, 1), (_group[1].TakeReply(keepAlive).Read!.Status, State.Records.Count));
    }

    [Fact]
    public void TimelyKeepAlives_WriteNothing()
    {
        var token = Take(seconds: 9);
        var log = _group[1].Replica.Status.LastIndex;
        for (var i = 0; i < 10; i++)
        {
            _group.Tick(3 * Second);
            Read(token.Key);
        }

        Assert.Equal(log, _group[1].Replica.Status.LastIndex);
    }

    // A leader of the previous release would answer keep-alives without deleting the checkpoint.
    [Fact]
    public void Checkpoints_AreNotWritten_BeforeTheUpgradeIsFinished()
    {
        _group = Start(FeatureLevels.Coordination);
        Take(seconds: 10);
        ChangeLeaders(seconds: 6, ticksPerLeader: Second);
        Assert.Equal((1, 1), (State.LockCount, State.Records.Count));
    }

    private static ReplicaGroup Start(ushort featureLevel)
    {
        var group = new ReplicaGroup(featureLevel: featureLevel);
        group.Elect(1);
        group.Tick(1);
        return group;
    }

    private void ChangeLeaders(int seconds, int ticksPerLeader)
    {
        for (var ticks = 0; ticks < seconds * Second; ticks += ticksPerLeader)
        {
            var next = (_leader % 3) + 1;
            _group[_leader].Replica.TransferLeadership(_group.Time, new ReplicaId((ulong)next));
            _group.Settle();
            Assert.Equal(RaftRole.Leader, _group[next].Replica.Status.Role);
            _leader = next;

            // The read keeps the bucket awake. Before it sleeps, a bucket writes the ends of its leases anyway.
            _group.Read(_leader, "other");
            _group.Tick(ticksPerLeader);
        }
    }

    private LockToken Take(int seconds)
    {
        var asked = new LockToken(Make.Key("job"), Revision.None, ++_lastNonce);
        var answer = _group.Write(_leader, Transaction.Of(Operation.Lock(asked, TimeSpan.FromSeconds(seconds), waits: true)));
        Assert.Equal(WriteStatus.Applied, answer.Status);
        return new LockToken(asked.Name, answer.Revision, asked.Nonce);
    }

    private ReadResult Read(StoreKey key) => _group.Ask(_leader, new ReadRequest(key, ReadConsistency.Linearizable, _group.Later)).Read!;
}
