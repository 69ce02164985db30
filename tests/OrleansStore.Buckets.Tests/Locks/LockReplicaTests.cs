using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Replicas;
using OrleansStore.Consensus;

namespace OrleansStore.Buckets.Tests.Locks;

/// <summary>Which locks end, and when: in ticks of 50 ms.</summary>
[Trait("Category", "Unit")]
public sealed class LockReplicaTests
{
    private const int Second = 20;

    private readonly ReplicaGroup _group = new(featureLevel: FeatureLevels.Coordination);
    private ulong _lastNonce;

    public LockReplicaTests()
    {
        _group.Elect(1);
        _group.Tick(1);
    }

    [Fact]
    public void Lock_Ends_WhenItsHolderIsSilent()
    {
        var token = Take("job", seconds: 30);
        _group.Tick((29 * Second) - 1);
        Assert.Equal(1, Locks);
        _group.Tick(2 * Second);
        Assert.Equal(0, Locks);
        Assert.Equal(WriteStatus.LockLost, FencedPut(token));
    }

    [Fact]
    public void Lock_Stays_WhileItsHolderAsksForIt_AndNothingIsWritten()
    {
        var token = Take("job", seconds: 10);
        var log = _group[1].Replica.Status.LastIndex;
        for (var i = 0; i < 20; i++)
        {
            _group.Tick(9 * Second);
            Assert.Equal(ReadStatus.Found, KeepAlive(token).Status);
        }

        Assert.Equal(log, _group[1].Replica.Status.LastIndex);
    }

    [Fact]
    public void KeepAlive_IsTooLate_OnceTheTimeIsOver()
    {
        var token = Take("job", seconds: 10);
        _group.Tick(1);

        // The end is not proposed yet, or was and is not committed: it could not be taken back.
        _group.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(ReadStatus.NotFound, KeepAlive(token).Status);
        _group.Tick(2);
        Assert.Equal(0, Locks);
    }

    [Fact]
    public void NewLeader_GivesTheFullTime()
    {
        var token = Take("job", seconds: 10);
        _group.Tick(9 * Second);
        _group[1].IsCut = true;
        _group.Tick(3 * Second);
        _group.Elect(2);

        // 18 s after the last keep-alive, and less than 10 s after the first that the new leader could have heard.
        _group.Tick(6 * Second);
        Assert.Equal(ReadStatus.Found, KeepAlive(token, 2).Status);
        _group.Tick(11 * Second);
        Assert.Equal(0, _group[2].Replica.State.LockCount);
    }

    // Who lost its majority may believe that the time is over; whom the next leader heard does not lose the lock for it.
    [Fact]
    public void FormerLeader_EndsNothing_ThatTheNextOneKeepsAlive()
    {
        var token = Take("job", seconds: 10);
        _group[1].IsCut = true;
        _group.Tick(3 * Second);
        _group.Elect(2);
        for (var i = 0; i < 5; i++)
        {
            _group.Tick(5 * Second);
            Assert.Equal(ReadStatus.Found, KeepAlive(token, 2).Status);
        }

        _group[1].IsCut = false;
        _group.Tick(5 * Second);
        Assert.All([1, 2, 3], member => Assert.Equal(1, _group[member].Replica.State.LockCount));
    }

    [Fact]
    public void Bucket_SleepsOnlyWithoutLocks()
    {
        Take("job", seconds: 60);
        _group.Tick(59 * Second);
        Assert.Equal(HibernationPhase.Awake, _group[1].Replica.Status.Hibernation);
        Assert.All([1, 2, 3], member => Assert.NotNull(_group[member].Replica.WakeAt));

        _group.Tick(20 * Second);
        Assert.Equal(0, Locks);
        Assert.All(
            [1, 2, 3], member => Assert.Equal((HibernationPhase.Asleep, null), (_group[member].Replica.Status.Hibernation, _group[member].Replica.WakeAt)));
    }

    // Nobody asks for the bucket after all its processes have failed; what it has stored wakes it.
    [Fact]
    public void Bucket_IsDue_WhenItsProcessesHaveStoppedWithALock()
    {
        Take("job", seconds: 60);
        _group.Tick(1);
        Assert.All([1, 2, 3], member => Assert.True(_group[member].Writes.Last(write => write.DueTime is not null).DueTime!.Value.At < _group.Time.Wall));
    }

    [Fact]
    public void Waiter_HearsOfItsTurn_AtOnce()
    {
        var holder = Take("job", seconds: 30);
        var waiter = Take("job", seconds: 30, waits: true);
        var question = Ask(waiter);
        Assert.False(_group[1].HasReply(question));

        _group.Write(1, Transaction.Of(Operation.Delete(holder.Key)));

        Assert.Equal(ReadStatus.Found, _group[1].TakeReply(question).Read!.Status);
        var answer = KeepAlive(waiter);
        Assert.Equal((ReadStatus.Found, null), (answer.Status, answer.RetryAfter));
    }

    [Fact]
    public void Waiter_ThatDiedWithAReadPending_DoesNotGetItsTimeToLive()
    {
        var holder = Take("job", seconds: 30);
        var question = Ask(Take("job", seconds: 3600, waits: true));

        _group.Write(1, Transaction.Of(Operation.Delete(holder.Key)));

        Assert.Equal(TimeSpan.Zero, _group[1].TakeReply(question).Read!.RetryAfter);
        _group.Tick(6 * Second);
        Assert.Equal(0, Locks);
    }

    [Fact]
    public void Waiter_IsToldToAskAgain_WhenNothingHappens()
    {
        Take("job", seconds: 30);
        var question = Ask(Take("job", seconds: 30, waits: true));
        _group.Tick(11);
        var answer = _group[1].TakeReply(question).Read!;
        Assert.Equal((ReadStatus.Found, TimeSpan.Zero), (answer.Status, answer.RetryAfter));
    }

    [Fact]
    public void Waiter_WhoseCallerIsGone_DoesNotBlockTheLine()
    {
        var holder = Take("job", seconds: 60);
        Take("job", seconds: 60, waits: true);
        var living = Take("job", seconds: 60, waits: true);
        for (var i = 0; i < 6; i++)
        {
            KeepAlive(holder);
            Ask(living);
            _group.Tick(Second);
        }

        _group.Write(1, Transaction.Of(Operation.Delete(holder.Key)));
        Assert.Equal(WriteStatus.Applied, FencedPut(living));
    }

    // Its caller went away between two questions: it never hears that it holds the lock.
    [Fact]
    public void Waiter_WhoseTurnCameUnheard_GivesTheLockBackSoon()
    {
        var holder = Take("job", seconds: 60);
        var silent = Take("job", seconds: 60, waits: true);
        _group.Write(1, Transaction.Of(Operation.Delete(holder.Key)));
        Assert.Equal(WriteStatus.Applied, FencedPut(silent));
        _group.Tick(6 * Second);
        Assert.Equal(0, Locks);
    }

    [Fact]
    public void Waiter_IsSentToTheNewLeader()
    {
        Take("job", seconds: 30);
        var question = Ask(Take("job", seconds: 30, waits: true));
        _group[1].Replica.TransferLeadership(_group.Time, new ReplicaId(2));
        _group.Settle();
        Assert.Equal(ReadStatus.NotLeader, _group[1].TakeReply(question).Read!.Status);
    }

    [Fact]
    public void Lock_IsDescribed_ByItsName()
    {
        Assert.Equal(ReadStatus.NotFound, Describe("job").Status);
        var token = Take("job", seconds: 30);
        Take("job", seconds: 30, waits: true);

        var state = LockState.Of(Describe("job").Record!);

        Assert.Equal((token, 1, 1, TimeSpan.FromSeconds(30), "me"),
            (state.First, state.Holders, state.Waiters, state.TimeToLive, System.Text.Encoding.ASCII.GetString(state.Value.Span)));
        Assert.InRange((_group.Time.Wall - state.Since).TotalSeconds, 0, 1);
    }

    private int Locks => _group[1].Replica.State.LockCount;

    private Operation Request(string name, int seconds, bool waits) =>
        Operation.Lock(new LockToken(Make.Key(name), Revision.None, ++_lastNonce), TimeSpan.FromSeconds(seconds), waits: waits, value: Make.Value("me"));

    private LockToken Take(string name, int seconds, bool waits = false)
    {
        var answer = _group.Write(1, Transaction.Of(Request(name, seconds, waits)));
        Assert.Equal(WriteStatus.Applied, answer.Status);
        return new LockToken(Make.Key(name), answer.Revision, _lastNonce);
    }

    private WriteStatus FencedPut(LockToken token) => _group.Write(1, Transaction.Of(ReplicaGroup.Put("a", "1"), Guard.HoldsLock(token))).Status;

    private ReadResult KeepAlive(LockToken token, int at = 1) => _group.Ask(at, new ReadRequest(token.Key, ReadConsistency.Linearizable, _group.Later)).Read!;

    private ReadResult Describe(string name) =>
        _group.Ask(1, new ReadRequest(LockToken.KeyOf(Make.Key(name)), ReadConsistency.Linearizable, _group.Later)).Read!;

    private ulong Ask(LockToken token)
    {
        var question = _group.Submit(1, new ReadRequest(token.Key, ReadConsistency.Linearizable, _group.Later));
        _group.Settle();
        return question;
    }
}
