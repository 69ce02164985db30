using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Tests.Replicas;
using static OrleansStore.Buckets.Tests.Distance.DistanceSteps;

namespace OrleansStore.Buckets.Tests.Distance;

/// <summary>A follower answers a write, and its leader has not applied it yet.</summary>
[Trait("Category", "Unit")]
public sealed class FollowerCommitTests
{
    private readonly ReplicaGroup _group = Start();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Follower_GivesTheAnswerOfTheLeader(bool isInSession)
    {
        var identity = isInSession ? new RequestIdentity(RequestId.ForSession(SessionId.Create(_group.Time.Wall, 7, 1), 1)) : Make.WithKey("id");
        var request = _group.Writing(Make.Put("x", "new")) with { Identity = identity };
        var first = _group.CommitAtFollower(request).Write!;
        var repeated = _group.AskAfterDelay(1, request).Write!;

        Assert.Equal((WriteStatus.Applied, repeated.Revision, 2), (first.Status, first.Revision, first.DurableCopies));
    }

    [Fact]
    public void LeaseRead_WaitsForAnOfferedWriteOfItsKey()
    {
        _group.CommitAtFollower(_group.Writing(Make.Put("x", "new")));

        Assert.Equal("new", Text(_group.AskAfterDelay(1, _group.Reading("x"))));
    }

    [Fact]
    public void LeaseRead_DoesNotWaitForAnotherKey()
    {
        _group.CommitAtFollower(_group.Writing(Make.Put("x", "new")));

        Assert.Equal("old", Text(_group.Ask(1, _group.Reading("y"))));
    }

    [Fact]
    public void ReadOfTheRevision_WaitsForEveryOfferedEntry()
    {
        var revision = _group.CommitAtFollower(_group.Writing(Make.Put("x", "new"))).Write!.Revision;
        var read = _group.AskAfterDelay(1, _group.Reading("y") with { IgnoresOtherKeys = false }).Read!;

        Assert.Equal(revision, read.Revision);
    }

    [Fact]
    public void LeaseRead_WaitsForAnotherKey_WhenThatWriteExpiresItsRecord()
    {
        _group.Write(1, Transaction.Of(Make.Put("y", "brief", Expiry.After(TimeSpan.FromSeconds(10)))));
        _group.SetWallClocks(TimeSpan.FromSeconds(10));
        _group.CommitAtFollower(_group.Writing(Make.Put("x", "new")));

        Assert.Null(_group[2].Replica.State.ValueOf("y"));
        Assert.Equal(ReadStatus.NotFound, _group.AskAfterDelay(1, _group.Reading("y")).Read!.Status);
    }

    [Fact]
    public void Guard_SeesAnOfferedWrite()
    {
        _group.CommitAtFollower(_group.Writing(Make.Put("z", "new")));
        var guarded = new WriteRequest(default, Transaction.Of(Make.Put("x", "new"), Guard.Exists(Make.Key("z"))), _group.Later);

        Assert.Equal(WriteStatus.Applied, _group.AskAfterDelay(1, guarded).Write!.Status);
    }

    [Fact]
    public void KeepAlive_FindsALockThatTheFollowerHasJustGranted()
    {
        var acquire = Operation.Lock(new LockToken(Make.Key("job"), Revision.None, 1), TimeSpan.FromSeconds(10), waits: false, value: Make.Value("me"));
        var token = new LockToken(Make.Key("job"), _group.CommitAtFollower(_group.Writing(acquire)).Write!.Revision, 1);
        var keepAlive = new ReadRequest(token.Key, ReadConsistency.Linearizable, _group.Later) { IgnoresOtherKeys = true };

        Assert.Equal(ReadStatus.Found, _group.AskAfterDelay(1, keepAlive).Read!.Status);
    }

    [Theory]
    [InlineData(true, "new")]
    [InlineData(false, "old")]
    public void Decision_TakesEffect_WhenItArrivesBeforeThePrepareIsApplied(bool commits, string expected)
    {
        Assert.Equal(VoteStatus.Yes, _group.CommitAtFollower(_group.Preparing(Make.Put("x", "new"), out var id)).Vote!.Status);
        var read = _group.SubmitWaiting(1, _group.Reading("x"));
        var decision = new ResolveCommand(WallTime.Zero, id, commits ? PartVerdict.Commit : PartVerdict.Abort);
        _group.AskAfterDelay(1, new PartRequest(decision, Waits: false, _group.Later));

        Assert.Equal(expected, Text(_group[1].TakeReply(read)));
    }

    [Fact]
    public void Follower_IgnoresABlockedCommand_AndAnswersItsRepetition()
    {
        // The prepare request times out, so the leader no longer reserves its key, and logs the write behind it.
        _group.DelayAcknowledgements();
        _group.SubmitWaiting(1, _group.Preparing(Make.Put("x", "part"), out var id) with { Deadline = _group.Time.Now + TimeSpan.FromMilliseconds(1) });
        _group.Tick(1);
        var prepare = _group[1].Replica.LastIndex;
        var token = _group.Forward(_group.Writing(Make.Put("x", "new")));
        Assert.Equal(prepare.Next, _group[2].Replica.Applied);
        Assert.False(_group[2].HasReply(token));

        _group.AskAfterDelay(1, new PartRequest(new ResolveCommand(WallTime.Zero, id, PartVerdict.Abort), Waits: false, _group.Later));
        Assert.Equal(WriteStatus.Applied, _group[2].TakeReply(token).Write!.Status);
    }

    [Fact]
    public void Follower_IgnoresAnEntryWithTheSameIdAndOtherContent()
    {
        var request = _group.Writing(Make.Put("x", "mine")) with { Nearby = Home, Deadline = _group.Time.Now + TimeSpan.FromMilliseconds(50) };
        var token = _group.SubmitWaiting(2, request);
        _group.CommitAtFollower(_group.Writing(Make.Put("x", "other")));
        _group.SubmitWaiting(1, request);
        Assert.False(_group[2].HasReply(token));

        _group.Tick(1);
        Assert.Equal(WriteStatus.Unavailable, _group[2].TakeReply(token).Write!.Status);
    }

    [Fact]
    public void Leader_DoesNotProposeTheCopyForAFollower()
    {
        var copy = _group.Writing(Make.Put("x", "new")) with { Nearby = new DatacenterId(1) };

        Assert.Equal(WriteStatus.NotLeader, _group.Ask(1, copy).Write!.Status);
    }
}
