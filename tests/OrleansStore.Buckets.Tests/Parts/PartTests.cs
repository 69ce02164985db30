using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Parts;

/// <summary>Parts of transactions over several buckets, in one of them.</summary>
[Trait("Category", "Unit")]
public sealed class PartTests
{
    private const int Minute = 60_000;
    private static readonly ImmutableArray<Participant> Others = [new Participant(new BucketId(5), Make.At(0))];

    private readonly BucketState _state = BucketState.Create(BucketLimits.Default);
    private int _requests;

    public PartTests() => _state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Coordination));

    [Fact]
    public void Part_ChangesNothingUntilItIsCommitted()
    {
        _state.Put(0, "a", "old");
        var vote = Prepare(1, Transaction.Of(Make.Put("a", "new")));
        Assert.Equal((VoteStatus.Yes, OperationOutcome.Replaced, "old"), (vote.Status, vote.Result.Operations[0], _state.ValueOf("a")));
        var done = Resolve(1, PartVerdict.Commit);
        Assert.Equal((VoteStatus.Committed, _state.Revision, "new"), (done.Status, done.Result.Revision, _state.ValueOf("a")));
        Assert.Equal(VoteStatus.Committed, Resolve(1, PartVerdict.Commit).Status);
        Assert.Equal((2UL, 0), (_state.Revision.Value, _state.PreparedCount));
    }

    [Fact]
    public void Part_IsGone_WhenAnotherBucketHasVotedNo()
    {
        Prepare(1, Transaction.Of(Make.Put("a", "1")));
        Assert.Equal(VoteStatus.No, Resolve(1, PartVerdict.Abort).Status);
        Assert.Equal((null, WriteStatus.Applied), (_state.ValueOf("a"), _state.Put(2, "a", "2").Status));
    }

    // Told "committed", a part was dropped: a copy of a vote must be the vote.
    [Fact]
    public void Busy_IsWritten_SoThatACopyIsNoYes()
    {
        Prepare(1, Transaction.Of(Make.Put("a", "1")));
        var second = Part(2, Transaction.Of(Make.Put("a", "2")));
        Assert.Equal((VoteStatus.No, WriteStatus.Throttled), Answer(Apply(1, second)));
        Resolve(1, PartVerdict.Abort);
        Assert.Equal((VoteStatus.No, WriteStatus.Throttled), Answer(Apply(2, second)));
    }

    [Theory]
    [InlineData(PartVerdict.Settle)]
    [InlineData(PartVerdict.Abort)]
    public void Refusal_IsWrittenWhereNothingIsKnown_AndALatePrepareFindsIt(PartVerdict verdict)
    {
        Assert.Equal(VoteStatus.No, Resolve(1, verdict).Status);
        Assert.Equal(VoteStatus.No, Prepare(1, Transaction.Of(Make.Put("a", "1"))).Status);
    }

    // A key that is read often could never be written if those who wait for it had refusals written.
    [Fact]
    public void Question_WritesNothing()
    {
        Assert.Equal(VoteStatus.None, Resolve(1, PartVerdict.Ask).Status);
        Assert.Equal(VoteStatus.Yes, Prepare(1, Transaction.Of(Make.Put("a", "1"))).Status);
        Assert.Equal(VoteStatus.Yes, Resolve(1, PartVerdict.Ask).Status);
    }

    [Fact]
    public void LatePrepare_GetsNoVote()
    {
        var late = Part(1, Transaction.Of(Make.Put("a", "1")));
        Assert.Equal((VoteStatus.None, WriteStatus.RequestExpired), Answer(Apply(3 * Minute, late)));
        Assert.Equal(0, _state.PartCount);

        // Who asks for it may conclude: it can never be yes any more.
        Assert.Equal(VoteStatus.No, Resolve(1, PartVerdict.Settle, 3 * Minute).Status);
        Assert.Equal(VoteStatus.None, Answer(Apply(3 * Minute, Part(2, Transaction.Of(Make.Put("a", "1")), made: 10 * Minute))).Status);
    }

    // The transaction would be applied twice, or a bucket that was away would hear "no" of something committed.
    [Fact]
    public void Commit_IsRememberedUntilAllHavePerformedTheirs_AndRefusalsForTheirTime()
    {
        Prepare(1, Transaction.Of(Make.Put("a", "1")));
        Resolve(1, PartVerdict.Commit);
        Resolve(2, PartVerdict.Settle);
        _state.Apply(new AdvanceTimeCommand(Make.At(60 * Minute)));
        Assert.Equal((1, VoteStatus.Committed), (_state.PartCount, Resolve(1, PartVerdict.Settle, 60 * Minute).Status));
        Assert.Equal(Others.AsEnumerable(), Assert.Single(_state.FindUnfinishedParts()).Others);
        _state.Apply(new ResolveCommand(Make.At(60 * Minute), Id(3, 60 * Minute), PartVerdict.Ask, [Id(1)]));
        _state.Apply(new AdvanceTimeCommand(Make.At(61 * Minute)));
        Assert.Equal(0, _state.PartCount);
    }

    // It said "never applied" of what was committed a moment later, and then every replica stopped.
    [Fact]
    public void OutcomeOfAPreparedRequest_IsNotToldYet()
    {
        var part = Part(1, Transaction.Of(Make.Put("a", "1")));
        Apply(1, part);
        var question = new SettleOutcomeCommand(Make.At(2), part.Identity.Id, Make.At(0));
        Assert.True(_state.Apply(question).IsBlocked);
        Assert.True(_state.Apply(Make.Command(2, Transaction.Of(Make.Put("b", "1")), part.Identity)).IsBlocked);
        Resolve(1, PartVerdict.Commit);
        Assert.Equal(OutcomeStatus.Applied, _state.Apply(question).Outcome!.Status);
    }

    [Fact]
    public void Request_IsAnotherOne_WithTheSameStepsHereAndOtherBuckets()
    {
        var put = Transaction.Of(Make.Put("a", "1"));
        Apply(1, Part(1, put, "r"));
        Resolve(1, PartVerdict.Commit);

        var elsewhere = new TransactionPart(Id(2), [new Participant(new BucketId(999), Make.At(0))], TimeSpan.FromSeconds(1), Make.WithKey("r"), put);

        Assert.Equal((VoteStatus.No, WriteStatus.IdempotencyMismatch), Answer(Apply(1, elsewhere)));
    }

    // 412 for a committed write: the second attempt finds its guard false because of the first.
    [Fact]
    public void SecondAttempt_HearsOfTheFirst_WhenThatWasPerformed()
    {
        var create = Transaction.Of(Make.Put("a", "1"), Guard.NotExists(Make.Key("a")));
        Apply(1, Part(1, create, "r"));
        Assert.Equal((VoteStatus.No, WriteStatus.Throttled), Answer(Apply(1, Part(2, create, "r"))));
        Resolve(1, PartVerdict.Commit);
        Assert.Equal((VoteStatus.No, WriteStatus.Applied), Answer(Apply(1, Part(3, create, "r"))));
        Assert.Equal((VoteStatus.No, WriteStatus.IdempotencyMismatch), Answer(Apply(1, Part(4, Transaction.Of(Make.Put("b", "1")), "r"))));
    }

    // Committed after 412: the guard becomes true, and a late copy of another attempt arrives.
    [Fact]
    public void FailedGuard_BindsAllAttempts()
    {
        var replace = Transaction.Of(Make.Put("a", "1"), Guard.Exists(Make.Key("a")));
        var refused = Apply(1, Part(1, replace, "r"));
        Assert.Equal((VoteStatus.No, WriteStatus.PreconditionFailed, 0), (refused.Status, refused.Result.Status, refused.Result.FailedGuard));
        _state.Put(1, "a", "0");
        Assert.Equal((VoteStatus.No, WriteStatus.PreconditionFailed), Answer(Apply(1, Part(2, replace, "r"))));
    }

    public static TheoryData<string, bool> Commands => new()
    {
        { "put a", true },
        { "delete a", true },
        { "guard on a", true },
        { "read of a", true },
        { "increment of b", true },
        { "read of b", false },
        { "put b", true },
        { "create missing", true },
        { "read of missing", false },
        { "put into range", true },
        { "count of range", false },
        { "deletion of range", true },
        { "deletion of a's range", true },
        { "put elsewhere", false },
    };

    // Missing keys, and ranges, are locked, too: else somebody creates there what a guard said is not there.
    [Theory, MemberData(nameof(Commands))]
    public void OtherCommands_DoNothingWhileTheyNeedALockedKey(string what, bool isBlocked)
    {
        Prepare(1, new Transaction(
            [Guard.Exists(Make.Key("b")), Guard.NotExists(Make.Key("missing")),
                Guard.CompareRange(Make.Key("q/"), CompareField.Count, CompareOperator.Equal, 0)], [Make.Put("a", "1")]), "b");
        var command = what switch
        {
            "put a" => Transaction.Of(Make.Put("a", "2")),
            "delete a" => Transaction.Of(Operation.Delete(Make.Key("a"))),
            "guard on a" => Transaction.Of(Make.Put("c", "2"), Guard.NotExists(Make.Key("a"))),
            "read of a" => Transaction.Of(Operation.Get(Make.Key("a"))),
            "increment of b" => Transaction.Of(Operation.Increment(Make.Key("b"))),
            "read of b" => Transaction.Of(Operation.Get(Make.Key("b"))),
            "put b" => Transaction.Of(Make.Put("b", "2")),
            "create missing" => Transaction.Of(Make.Put("missing", "2")),
            "read of missing" => Transaction.Of(Operation.Get(Make.Key("missing"))),
            "put into range" => Transaction.Of(Make.Put("q/7", "2")),
            "count of range" => Transaction.Of(Operation.CountRange(Make.Key("q/"))),
            "deletion of range" => Transaction.Of(Operation.DeleteRange(Make.Key("q"))),
            "deletion of a's range" => Transaction.Of(Operation.DeleteRange(Make.Key("a"))),
            _ => Transaction.Of(Make.Put("elsewhere", "2")),
        };
        var (revision, identity) = (_state.Revision, Make.WithKey("other"));
        var result = _state.Apply(Make.Command(1, command, identity));
        Assert.Equal((isBlocked, isBlocked ? WriteStatus.Throttled : WriteStatus.Applied), (result.IsBlocked, result.Write!.Status));
        Assert.True(!isBlocked || _state.Revision == revision);

        // It was not decided: the next copy is.
        Resolve(1, PartVerdict.Commit);
        Assert.False(_state.Apply(Make.Command(1, command, identity)).IsBlocked);
    }

    // It would have ended before and after what read it.
    [Fact]
    public void Record_StaysBeyondItsEnd_WhileAPartCountsOnIt()
    {
        _state.Write(0, Transaction.Of(Make.Put("a", "1", Expiry.After(TimeSpan.FromSeconds(1)))));
        _state.Write(0, Transaction.Of(Make.Put("z", "1", Expiry.After(TimeSpan.FromSeconds(2)))));
        Prepare(1, Transaction.Of(Make.Put("b", "1"), Guard.Exists(Make.Key("a"))));
        _state.Apply(new AdvanceTimeCommand(Make.At(5000)));
        Assert.Equal(("1", null, null), (_state.ValueOf("a"), _state.ValueOf("z"), _state.NextDueTime));

        // Who comes now finds it gone, so that it can go.
        Assert.Equal(VoteStatus.No, Apply(5000, Part(2, Transaction.Of(Make.Put("c", "1"), Guard.Exists(Make.Key("a"))))).Status);
        Resolve(1, PartVerdict.Commit, 5000);
        Assert.Equal(Make.At(1000), _state.NextDueTime);
        Assert.Equal(ChangeKind.Expired, Assert.Single(_state.Apply(new AdvanceTimeCommand(Make.At(5000))).Events.ToArray()).Kind);
    }

    // What is put after the end of its lease would stay for ever.
    [Fact]
    public void Lease_EndsAfterThePartsThatUseIt()
    {
        var lease = new LeaseId(7);
        _state.Write(0, Transaction.Of(Operation.Grant(lease, TimeSpan.FromSeconds(5))));
        _state.Write(0, Transaction.Of(Operation.Put(Make.Key("a"), default, owner: lease.Owner)));
        Prepare(1, Transaction.Of(Operation.Put(Make.Key("b"), default, owner: lease.Owner)));
        var end = Make.Command(1, Transaction.Of(Operation.Delete(lease.Key)));
        Assert.True(_state.Apply(end).IsBlocked);
        Resolve(1, PartVerdict.Commit);
        Assert.False(_state.Apply(end).IsBlocked);
        Assert.Equal((null, null), (_state.ValueOf("a"), _state.ValueOf("b")));
        Assert.Equal(
            (VoteStatus.No, WriteStatus.LeaseEnded), Answer(Apply(2, Part(2, Transaction.Of(Operation.Put(Make.Key("b"), default, owner: lease.Owner)), "r"))));
    }

    // Its records go at one revision, and one of them is locked.
    [Fact]
    public void Lease_StaysWhileOneOfItsRecordsIsLocked()
    {
        var lease = new LeaseId(7);
        _state.Write(0, Transaction.Of(Operation.Put(lease.Key, LeaseState.Encode(TimeSpan.FromSeconds(5)), expiry: Expiry.After(TimeSpan.FromSeconds(1)))));
        _state.Write(0, Transaction.Of(Operation.Put(Make.Key("a"), default, owner: lease.Owner)));
        _state.Write(0, Transaction.Of(Operation.Put(Make.Key("b"), default, owner: lease.Owner)));
        Prepare(1, Transaction.Of(Operation.Get(Make.Key("a"))));
        _state.Apply(new AdvanceTimeCommand(Make.At(2000)));
        Assert.Equal((string.Empty, string.Empty), (_state.ValueOf("a"), _state.ValueOf("b")));
        Resolve(1, PartVerdict.Abort, 2000);
        _state.Apply(new AdvanceTimeCommand(Make.At(2000)));
        Assert.Equal((null, null), (_state.ValueOf("a"), _state.ValueOf("b")));
    }

    // The session's client has heard of the commit by the votes, and says that it needs no answer.
    [Fact]
    public void Part_IsCommitted_WhenItsSessionHasMovedOnOrEnded()
    {
        Apply(1, new TransactionPart(Id(1), Others, TimeSpan.Zero, Make.InSession(1, 1), Transaction.Of(Make.Put("a", "1"))));
        Apply(1, new TransactionPart(Id(2), Others, TimeSpan.Zero, Make.InSession(2, 1), Transaction.Of(Make.Put("b", "1"))));
        _state.Put(2, "c", "1", Make.InSession(1, 2, answeredUpTo: 1));
        Resolve(1, PartVerdict.Commit);
        Resolve(2, PartVerdict.Commit, 60 * Minute);
        Assert.Equal(("1", "1"), (_state.ValueOf("a"), _state.ValueOf("b")));
        Assert.Equal(StateHash.Compute(_state.TakeView()), StateHash.Compute(Make.Decode(Make.Encode(_state.TakeView())).TakeView()));
    }

    [Fact]
    public void AnswersOfPreparedParts_HaveAPlace()
    {
        var state = BucketState.Create(BucketLimits.Default with { MaxKeys = 1 });
        state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Coordination));
        Assert.Equal(VoteStatus.Yes, state.Apply(new PrepareCommand(Make.At(1), Part(1, Transaction.Of(Make.Put("a", "1"))))).Vote!.Status);
        Assert.Equal(WriteStatus.Throttled, state.Put(1, "b", "1", Make.WithKey("other")).Status);
        state.Apply(new ResolveCommand(Make.At(1), Id(1), PartVerdict.Commit));
        Assert.Equal(1, Make.Decode(Make.Encode(state.TakeView())).KeyCount);
    }

    [Fact]
    public void Snapshot_HoldsVotesAndLocks()
    {
        Prepare(1, Transaction.Of(Make.Put("a", "1")));
        Prepare(2, Transaction.Of(Make.Put("b", "1")));
        Resolve(2, PartVerdict.Commit);
        Resolve(3, PartVerdict.Settle);
        var bytes = Make.Encode(_state.TakeView());
        var (copy, fork) = (Make.Decode(bytes, pieceBytes: 7), _state.Fork());
        Assert.Equal(bytes, Make.Encode(copy.TakeView()));
        foreach (var state in new[] { copy, fork })
        {
            Assert.Equal((3, 1), (state.PartCount, state.PreparedCount));
            Assert.True(state.Apply(Make.Command(1, Transaction.Of(Make.Put("a", "2")))).IsBlocked);
            state.Apply(new ResolveCommand(Make.At(1), Id(1), PartVerdict.Commit));
            Assert.Equal("1", state.ValueOf("a"));
        }

        Assert.Null(_state.ValueOf("a"));
    }

    [Fact]
    public void Part_HasNoSecondBranch_AndNoLocksLeasesOrRangesOfItsOwn()
    {
        Assert.True(TransactionPart.CanBePart(new Transaction([Guard.Exists(Make.Key("a"))], [Make.Put("a", "1")], otherwise: [])));
        Assert.False(TransactionPart.CanBePart(Transaction.Of(Operation.DeleteRange(Make.Key("a")))));
        Assert.False(TransactionPart.CanBePart(Transaction.Of(Operation.Grant(new LeaseId(1), TimeSpan.FromSeconds(5)))));
        Assert.False(TransactionPart.CanBePart(Transaction.Of(Operation.Lock(new LockToken(Make.Key("job"), Revision.None, 1), TimeSpan.FromSeconds(1)))));
    }

    private static (VoteStatus Status, WriteStatus Reason) Answer(Vote vote) => (vote.Status, vote.Result.Status);

    private static PartId Id(int attempt, long made = 0) => new(Make.At(made), (UInt128)attempt);

    private TransactionPart Part(int attempt, Transaction transaction, string? request = null, long made = 0) =>
        new(Id(attempt, made), Others, TimeSpan.FromSeconds(1), Make.WithKey(request ?? $"request {++_requests}"), transaction);

    private Vote Apply(long at, TransactionPart part) => _state.Apply(new PrepareCommand(Make.At(at), part)).Vote!;

    /// <param name="attempt">The attempt.</param>
    /// <param name="transaction">The part.</param>
    /// <param name="present">A key that has a record before.</param>
    private Vote Prepare(int attempt, Transaction transaction, string? present = null)
    {
        if (present is not null)
        {
            _state.Put(0, present, "1");
        }

        return Apply(1, Part(attempt, transaction));
    }

    private Vote Resolve(int attempt, PartVerdict verdict, long at = 1) => _state.Apply(new ResolveCommand(Make.At(at), Id(attempt), verdict)).Vote!;
}
