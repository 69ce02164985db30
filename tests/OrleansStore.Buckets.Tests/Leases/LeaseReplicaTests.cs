using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Replicas;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Tests.Leases;

/// <summary>Which leases end, and when: in ticks of 50 ms. The group falls asleep after 5 s without requests.</summary>
[Trait("Category", "Unit")]
public sealed class LeaseReplicaTests
{
    private const int Second = 20;

    private readonly ReplicaGroup _group = new(featureLevel: FeatureLevels.Coordination);

    public LeaseReplicaTests()
    {
        _group.Elect(1);
        _group.Tick(1);
    }

    [Fact]
    public void Lease_EndsWithItsRecords_WhenItsClientIsSilent()
    {
        var lease = Grant(seconds: 4);
        Assert.Equal(WriteStatus.Applied, Put("a", lease).Status);
        Assert.Equal(WriteStatus.Applied, Put("b", lease).Status);

        _group.Tick((4 * Second) - 1);
        Assert.Equal(1, Leases);
        _group.Tick(2 * Second);

        Assert.Equal(0, Leases);
        Assert.Equal(0, _group[1].Replica.State.Records.Count);
        Assert.Equal(WriteStatus.LeaseEnded, Put("c", lease).Status);
    }

    [Fact]
    public void Lease_Stays_WhileItsClientAsksForIt_AndNothingIsWritten()
    {
        var lease = Grant(seconds: 9);
        var log = _group[1].Replica.Status.LastIndex;
        for (var i = 0; i < 20; i++)
        {
            _group.Tick(4 * Second);
            Assert.Equal(ReadStatus.Found, KeepAlive(lease).Status);
        }

        Assert.Equal(log, _group[1].Replica.Status.LastIndex);
    }

    // The end is in the log from half of the time on: a keep-alive that left it there would be answered with time that a new leader does not give.
    [Fact]
    public void KeepAlive_TakesTheWrittenEndBack_BeforeItIsAnswered()
    {
        var lease = Grant(seconds: 8);
        _group.Tick(5 * Second);
        Assert.NotNull(EndOf(lease));

        Assert.Equal(ReadStatus.Found, KeepAlive(lease).Status);
        Assert.Null(EndOf(lease));
        _group[1].IsCut = true;
        _group.Tick(3 * Second);
        _group.Elect(2);

        // 11 s after the lease was made, 6 s after the last keep-alive.
        _group.Tick(3 * Second);
        Assert.Equal(ReadStatus.Found, KeepAlive(lease, 2).Status);
    }

    // Between the proposal of the end and its commit nothing can take it back.
    [Fact]
    public void KeepAlive_IsAnsweredThatTheLeaseIsOver_OnceItsEndIsProposed()
    {
        var lease = Grant(seconds: 4);
        _group.Tick(3 * Second);
        var end = EndOf(lease)!.Value;
        _group.Advance(end - _group.Time.Wall);
        _group[1].Replica.Tick(_group.Time);
        Assert.Equal(1, Leases);

        Assert.Equal(ReadStatus.NotFound, KeepAlive(lease).Status);
        Assert.Equal(0, Leases);
    }

    // 1. The end of the lease is in the log. 2. Two keep-alives take it back, one after the other. 3. The first is applied; half of the time goes by, and the
    // end is written down again, behind the second. 4. That one is applied.
    // A leader that counted it would go on answering from memory, while the end behind it stands.
    [Fact]
    public void KeepAlive_DoesNotTakeBack_AnEndThatStandsBehindItInTheLog()
    {
        var group = new ReplicaGroup(
            options => new BucketReplicaOptions { Raft = options.Raft, StallPatience = TimeSpan.FromMinutes(10) }, FeatureLevels.Coordination);
        group.Elect(1);
        group.Tick(1);
        var (leader, lease) = (group[1], new LeaseId(7));
        var read = new ReadRequest(lease.KeepAliveKey, ReadConsistency.Linearizable, group.Later);
        group.Write(1, Transaction.Of(Operation.Grant(lease, TimeSpan.FromSeconds(8))));
        group.Tick(5 * Second);

        // Only with the second replica there is a majority, and its disk is slow.
        var follower = group[2];
        (group[3].IsCut, follower.HoldsWrites) = (true, true);
        var first = group.Submit(1, read);
        group.Settle();
        var firstWrite = follower.Writes[^1].Token;
        var second = group.Submit(1, read);
        group.Settle();
        var secondWrite = follower.Writes[^1].Token;
        Assert.NotEqual(firstWrite, secondWrite);
        follower.Replica.CompleteWrite(group.Time, firstWrite);
        group.Settle();
        Assert.Equal(ReadStatus.Found, leader.TakeReply(first).Read!.Status);

        group.Tick(4 * Second);
        follower.Replica.CompleteWrite(group.Time, secondWrite);
        group.Settle();
        var third = group.Submit(1, read);
        group.Settle();
        Assert.False(leader.HasReply(third));

        follower.HoldsWrites = false;
        follower.Replica.CompleteWrite(group.Time, follower.Writes[^1].Token);
        group.Settle();
        Assert.Equal((ReadStatus.Found, ReadStatus.Found), (leader.TakeReply(second).Read!.Status, leader.TakeReply(third).Read!.Status));
        Assert.True(leader.Replica.State.Records.TryGet(lease.Key, out var record) && record.ExpiresAt is null);
    }

    [Fact]
    public void KeepAlive_OfManyLeases_IsOneCommandAtMost()
    {
        LeaseId[] leases = [.. Enumerable.Range(1, LeaseId.MaxInKeepAliveKey).Select(static id => new LeaseId((UInt128)id))];
        foreach (var lease in leases[1..])
        {
            _group.Write(1, Transaction.Of(Operation.Grant(lease, TimeSpan.FromSeconds(8))));
        }

        var log = _group[1].Replica.Status.LastIndex;
        Assert.Equal([0, .. Enumerable.Repeat(8, leases.Length - 1)], KeepAll());
        Assert.Equal(log, _group[1].Replica.Status.LastIndex);

        _group.Tick(5 * Second);
        log = _group[1].Replica.Status.LastIndex;
        Assert.NotNull(EndOf(leases[1]));
        Assert.Equal([0, .. Enumerable.Repeat(8, leases.Length - 1)], KeepAll());
        Assert.Equal(log.Next, _group[1].Replica.Status.LastIndex);
        Assert.All(leases[1..], lease => Assert.Null(EndOf(lease)));

        IEnumerable<int> KeepAll() =>
            LeaseState.ReadKept(Read(LeaseId.KeepAliveKeyOf(leases)).Record!, leases.Length).Select(static time => (int)time.TotalSeconds);
    }

    [Fact]
    public void Lease_TellsHowLongItLivesOn()
    {
        var lease = Grant(seconds: 8);
        _group.Tick(2 * Second);
        Assert.Equal(6, Remaining());
        _group.Tick(3 * Second);
        Assert.NotNull(EndOf(lease));
        Assert.Equal(3, Remaining());
        KeepAlive(lease);
        Assert.Equal(8, Remaining());

        double Remaining() => Math.Round(LeaseState.Of(Read(lease.StateKey).Record!).Remaining!.Value.TotalSeconds, 1);
    }

    // A bucket that gave the full time whenever it wakes would keep the lease of a dead client for ever.
    [Fact]
    public void Lease_OfADeadClient_Ends_ThoughItsBucketSleepsSooner()
    {
        var lease = Grant(seconds: 60);
        Put("a", lease);
        _group.Tick(8 * Second);
        Assert.Equal(HibernationPhase.Asleep, _group[1].Replica.Status.Hibernation);
        var due = _group[1].Replica.WakeAt!.Value;
        Assert.InRange((due - _group.Time.Wall).TotalSeconds, 52, 61);

        _group.Advance(due - _group.Time.Wall);
        foreach (var member in new[] { 1, 2, 3 })
        {
            _group[member].Replica.Wake(_group.Time);
        }

        _group.Tick(Second);
        Assert.Equal((0, 0), (Leases, _group[1].Replica.State.Records.Count));
    }

    [Fact]
    public void Lease_OfADeadClient_Ends_ThoughLeadersChangeMoreOften()
    {
        Grant(seconds: 20);
        _group.Tick(11 * Second);
        foreach (var (leader, next) in new[] { (1, 2), (2, 3), (3, 1) })
        {
            _group[leader].Replica.TransferLeadership(_group.Time, new ReplicaId((ulong)next));
            _group.Settle();
            Assert.Equal(RaftRole.Leader, _group[next].Replica.Status.Role);
            _group.Tick(4 * Second);
        }

        Assert.Equal(0, Leases);
    }

    [Fact]
    public void NewLeader_GivesTheFullTime_WhereNoEndIsWritten()
    {
        var lease = Grant(seconds: 9);
        _group.Tick(4 * Second);
        _group[1].IsCut = true;
        _group.Tick(3 * Second);
        _group.Elect(2);

        // 11 s after the last keep-alive, and less than 9 s after the first that the new leader could have heard.
        _group.Tick(4 * Second);
        Assert.Equal(ReadStatus.Found, KeepAlive(lease, 2).Status);
    }

    // Nobody asks for the bucket after all its processes have failed; what it has stored wakes it.
    [Fact]
    public void Bucket_IsDue_WhenItsProcessesHaveStoppedWithALease()
    {
        Grant(seconds: 60);
        _group.Tick(1);
        Assert.All([1, 2, 3], member => Assert.True(_group[member].Writes.Last(write => write.DueTime is not null).DueTime!.Value.At < _group.Time.Wall));
    }

    [Fact]
    public void Lease_EndsAtOnce_WhenItIsRevoked()
    {
        var lease = Grant(seconds: 20);
        Put("a", lease);
        Put("b", lease);
        var before = _group[1].Replica.State.Revision;
        Assert.Equal(WriteStatus.Applied, _group.Write(1, Transaction.Of(Operation.Delete(lease.Key))).Status);
        Assert.Equal((0, before.Next), (_group[1].Replica.State.Records.Count, _group[1].Replica.State.Revision));
        Assert.Equal(ReadStatus.NotFound, KeepAlive(lease).Status);
    }

    [Fact]
    public void Lease_TellsItsRecords_AndThatIsNoKeepAlive()
    {
        var lease = Grant(seconds: 4);
        Put("a", lease);
        Put("b", lease);
        _group.Write(1, Transaction.Of(ReplicaGroup.Put("b", "without")));
        for (var i = 0; i < 6; i++)
        {
            _group.Tick(Second / 2);
            var record = Read(lease.StateKey).Record!;
            var state = LeaseState.Of(record);
            Assert.Equal(record.Value.Length, record.ValueBytes);
            Assert.Equal((TimeSpan.FromSeconds(4), 1), (state.TimeToLive, state.KeyCount));
            Assert.Equal(ReplicaGroup.Key("a"), Assert.Single(state.Keys));
        }

        _group.Tick(3 * Second);
        Assert.Equal(ReadStatus.NotFound, Read(lease.StateKey).Status);
    }

    // The record would be put after the others have gone.
    [Fact]
    public void Transaction_CannotPutWithALeaseThatItEnds()
    {
        var lease = new LeaseId(7);
        Assert.Throws<ArgumentException>(
            () => new Transaction([], [Operation.Delete(lease.Key), Operation.Put(ReplicaGroup.Key("a"), default, owner: lease.Owner)]));
    }

    private int Leases => _group[1].Replica.State.LeaseCount;

    private LeaseId Grant(int seconds)
    {
        var lease = new LeaseId(7);
        Assert.Equal(
            WriteStatus.Applied, _group.Write(1, Transaction.Of(Operation.Grant(lease, TimeSpan.FromSeconds(seconds)), Guard.NotExists(lease.Key))).Status);
        return lease;
    }

    private WallTime? EndOf(LeaseId lease) => _group[1].Replica.State.Records.TryGet(lease.Key, out var record) ? record.ExpiresAt : null;

    private WriteResult Put(string key, LeaseId lease) =>
        _group.Write(1, Transaction.Of(Operation.Put(ReplicaGroup.Key(key), Make.Value("1"), owner: lease.Owner)));

    private ReadResult KeepAlive(LeaseId lease, int at = 1) => Read(lease.KeepAliveKey, at);

    private ReadResult Read(StoreKey key, int at = 1) => _group.Ask(at, new ReadRequest(key, ReadConsistency.Linearizable, _group.Later)).Read!;
}
