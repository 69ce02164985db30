using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Routing.Transactions;
using static OrleansStore.Service.Tests.Routing.RouterFixture;

namespace OrleansStore.Service.Tests.Routing;

/// <summary>Transactions over several buckets, of which each is a state machine without replicas.</summary>
[Trait("Category", "Unit")]
public sealed class TransactionTests : IDisposable
{
    private readonly RouterFixture _fixture = new();
    private readonly Dictionary<BucketId, BucketState> _buckets = [];
    private readonly StoreKey[] _keys;

    // Seen before a command is applied; null to let it through.
    private Func<SentCopy, BucketCommand, CallResult?> _intercept = static (_, _) => null;

    // Called before a question of a transaction that changes nothing is answered.
    private Action<SentCopy> _look = static _ => { };
    private TimeSpan _lead;

    public TransactionTests()
    {
        _keys = [.. Enumerable.Range(0, 20).Select(i => StoreKey.FromText($"key{i}")).DistinctBy(BucketOf).OrderBy(BucketOf).Take(3)];
        _fixture.Client.Respond = copy => Task.FromResult(Respond(copy));
    }

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public void Transaction_IsPerformedInAllBuckets_AndAnsweredInItsOwnOrder()
    {
        var reply = Write(new Transaction([Guard.NotExists(_keys[2])], [Put(2, "c"), Operation.Get(_keys[0]), Put(1, "b"), Operation.Delete(_keys[0])]));

        Assert.Equal((WriteStatus.Applied, Revision.None), (reply.Result.Status, reply.Result.Revision));
        Assert.Equal(
            [OperationOutcome.Created, OperationOutcome.Read, OperationOutcome.Created, OperationOutcome.Missing], reply.Result.Operations.AsEnumerable());
        Settle();
        Assert.Equal((null, "b", "c"), (ValueOf(0), ValueOf(1), ValueOf(2)));
        Assert.All(_buckets.Values, bucket => Assert.Equal(0, bucket.PreparedCount));
    }

    [Fact]
    public void FailedGuard_IsNamedByItsPlaceInTheWhole()
    {
        Write(new Transaction([], [Put(1, "b"), Put(2, "c")]));
        Settle();
        var reply = Write(new Transaction([Guard.NotExists(_keys[0]), Guard.Exists(_keys[1]), Guard.ValueEquals(_keys[2], "x"u8.ToArray())], [Put(0, "a")]));
        Settle();
        Assert.Equal((WriteStatus.PreconditionFailed, 2, null), (reply.Result.Status, reply.Result.FailedGuard, ValueOf(0)));
        Assert.All(_buckets.Values, bucket => Assert.Equal(0, bucket.PreparedCount));
    }

    // A write to one bucket waits for most of its timeout. A transaction would keep its keys in the other buckets locked for that long.
    [Fact]
    public void ThrottledVote_EndsAfterSomeTries_AndReleasesTheOtherBuckets()
    {
        var attempts = 0;
        _intercept = (copy, command) =>
        {
            if (command is not PrepareCommand || copy.Bucket != BucketOf(_keys[1]))
            {
                return null;
            }

            attempts++;
            return Answer(new Vote(VoteStatus.None, new WriteResult(WriteStatus.Throttled, Revision.None)));
        };

        Assert.Equal(WriteStatus.Throttled, Write(new Transaction([], [Put(0, "a"), Put(1, "b")])).Result.Status);
        Assert.Equal(_fixture.Options.MaxThrottledRetries + 1, attempts);
        Settle();
        Assert.Null(ValueOf(0));
        Assert.All(_buckets.Values, bucket => Assert.Equal(0, bucket.PreparedCount));
    }

    // Told "failed" because there was no answer, while all had voted yes: the others would have committed it.
    [Fact]
    public void LostVote_IsAskedFor_AndNeverTakenForANo()
    {
        var lost = 0;
        _intercept = (copy, command) =>
        {
            if (command is not PrepareCommand || copy.Bucket != BucketOf(_keys[1]) || lost++ > 0)
            {
                return null;
            }

            Apply(copy.Bucket, command);
            return SentCopy.Lost;
        };
        Assert.Equal(WriteStatus.Applied, Write(new Transaction([], [Put(0, "a"), Put(1, "b")])).Result.Status);
        Settle();
        Assert.Equal(("a", "b"), (ValueOf(0), ValueOf(1)));
    }

    // The bucket answers nobody: what it has voted only it can say.
    [Fact]
    public void Outcome_IsUnknown_WhereABucketIsSilent_AndTheOthersSettleIt()
    {
        var isSilent = true;
        _intercept = (copy, command) =>
        {
            if (!isSilent || copy.Bucket != BucketOf(_keys[1]))
            {
                return null;
            }

            Apply(copy.Bucket, command);
            return SentCopy.Lost;
        };
        Assert.Equal(WriteStatus.OutcomeUnknown, Write(new Transaction([], [Put(0, "a"), Put(1, "b")]), seconds: 2).Result.Status);
        Assert.Equal(1, _buckets[BucketOf(_keys[0])].PreparedCount);
        var part = _fixture.Copies.Select(static copy => ((PartRequest)copy.Request).Command).OfType<PrepareCommand>().First().Part;
        isSilent = false;
        _fixture.Time.Run(async () =>
        {
            await _fixture.Router.SettleAsync(BucketOf(_keys[0]), new PartSettlement(part.Id, part.Others, isCommitted: false, isLate: true), default);
            return true;
        });
        Assert.Equal(("a", "b"), (ValueOf(0), ValueOf(1)));
    }

    [Fact]
    public void Transaction_KeepsItsAge_WhenItGivesWay()
    {
        var refused = 0;
        _intercept = (copy, command) => command is PrepareCommand && copy.Bucket == BucketOf(_keys[0]) && refused++ < 9
            ? Answer(new Vote(VoteStatus.None, new WriteResult(WriteStatus.LockHeld, Revision.None)))
            : null;
        Assert.Equal(WriteStatus.Applied, Write(new Transaction([], [Put(0, "a"), Put(1, "b")])).Result.Status);
        var attempts = _fixture.Copies.Select(static copy => (copy.Request as PartRequest)?.Command).OfType<PrepareCommand>()
            .Select(static prepare => prepare.Part.Id.Attempt).Distinct().ToList();
        Assert.Equal((10, 1), (attempts.Count, attempts.DistinctBy(static attempt => attempt >> 64).Count()));
    }

    [Fact]
    public void Transaction_IsNotAbortedOnARefusal_WhileAnEarlierPrepareMayBeInFlight()
    {
        var sent = 0;
        _intercept = (copy, command) => command is not PrepareCommand || copy.Bucket != BucketOf(_keys[0]) ? null
            : sent++ == 0 ? new CallResult(CallStatus.Lost)
            : copy.Request is PartRequest { Waits: true } ? Answer(new Vote(VoteStatus.None, new WriteResult(WriteStatus.LockHeld, Revision.None)))
            : null;
        Assert.Equal(WriteStatus.Applied, Write(new Transaction([], [Put(0, "a"), Put(1, "b")])).Result.Status);
        Assert.DoesNotContain(_fixture.Copies, static copy => copy.Request is PartRequest { Command: ResolveCommand { Verdict: PartVerdict.Abort } });
    }

    [Fact]
    public void Bucket_ThatIsAheadOfAllClocks_TakesPart()
    {
        _lead = TimeSpan.FromHours(1);
        Assert.Equal(WriteStatus.Applied, Write(new Transaction([], [Put(0, "a"), Put(1, "b")])).Result.Status);
        Settle();
        Assert.Equal(("a", "b"), (ValueOf(0), ValueOf(1)));
    }

    [Fact]
    public void Request_IsPerformedOnce_WhenItsCallerSendsItAgain()
    {
        var transaction = new Transaction([Guard.NotExists(_keys[0])], [Put(0, "a"), Operation.Increment(_keys[1])]);
        var first = Write(transaction, KeyId("r"));
        Settle();
        var second = Write(transaction, KeyId("r"));
        Settle();
        Assert.Equal((WriteStatus.Applied, WriteStatus.Applied, "1"), (first.Result.Status, second.Result.Status, ValueOf(1)));
        Assert.Equal(first.Result.Steps[1].Number, second.Result.Steps[1].Number);
    }

    [Fact]
    public void Transaction_IsRefusedForGood_WhereABucketHasNoRoom()
    {
        _intercept = (copy, command) => command is PrepareCommand && copy.Bucket == BucketOf(_keys[1])
            ? Answer(new Vote(VoteStatus.None, new WriteResult(WriteStatus.DiskFull, Revision.None)))
            : null;
        Assert.Equal(WriteStatus.DiskFull, Write(new Transaction([], [Put(0, "a"), Put(1, "b")])).Result.Status);
        Settle();
        Assert.Equal((null, 0), (ValueOf(0), _buckets[BucketOf(_keys[0])].PreparedCount));
    }

    [Fact]
    public void Transaction_IsRefused_WhenItSaysWhatOnlyOneBucketCanDo()
    {
        var grant = new Transaction([Guard.Exists(_keys[0])], [Put(1, "b"), Operation.Grant(new LeaseId(1), TimeSpan.FromSeconds(5))]);
        Assert.Equal(ErrorCode.CrossBucket, Assert.Throws<StoreException>(() => Write(grant)).Code);
        Assert.Empty(_fixture.Copies);
    }

    [Fact]
    public void Reading_TakesTwoRounds_AndNoLocks()
    {
        Write(new Transaction([], [Put(0, "a"), Put(1, "b")]));
        Settle();
        _fixture.Copies.Clear();
        Assert.Equal("a b", Read());
        Assert.Equal(4, _fixture.Copies.Count);
        Assert.All(_fixture.Copies, static copy => Assert.IsType<QueryRequest>(copy.Request));
    }

    // x missing, y old. Reader: x missing. Put x, put y. Reader: y new. Delete x. "x missing, y new" never was, though x is missing at the second look as at
    // the first.
    [Fact]
    public void Reading_ShowsOneInstant_WhereWhatWasTouchedIsAsBefore()
    {
        Write(new Transaction([], [Put(1, "old"), Put(2, "c")]));
        Settle();
        var looks = 0;
        _look = copy =>
        {
            looks++;
            if (looks == 2)
            {
                // Between the first looks at the two keys.
                Change(0, Put(0, "x"));
                Change(1, Put(1, "new"));
            }
            else if (looks == 3)
            {
                Change(0, Operation.Delete(_keys[0]));
            }
        };
        Assert.Equal("- new", Read());
        Assert.Equal(6, looks);
    }

    [Fact]
    public void Reading_TakesLocks_WhereOthersAreAlwaysFaster()
    {
        Write(new Transaction([], [Put(0, "a"), Put(1, "b")]));
        Settle();
        _fixture.Copies.Clear();
        _look = copy => Change(0, Put(0, "a"));
        Assert.Equal("a b", Read());
        Assert.Equal(2 * InstantRead.MaxRounds, _fixture.Copies.Count(static copy => copy.Request is QueryRequest));
        Assert.Equal(2, _fixture.Copies.Count(static copy => copy.Request is PartRequest { Command: PrepareCommand }));
    }

    // Who gives a request a name may ask what became of it.
    [Fact]
    public void Reading_StandsInTheLogs_WhereItsCallerHasNamedIt()
    {
        Write(new Transaction([], [Operation.Get(_keys[0]), Operation.Get(_keys[1])]), KeyId("r"));
        Assert.DoesNotContain(_fixture.Copies, static copy => copy.Request is QueryRequest);
    }

    [Fact]
    public void Reading_IsRefused_WhereAGuardDoesNotHold()
    {
        Write(new Transaction([], [Put(0, "a"), Put(1, "b")]));
        Settle();
        var reply = Write(new Transaction([Guard.Exists(_keys[0]), Guard.NotExists(_keys[1])], [Operation.Get(_keys[0])]));
        Assert.Equal((WriteStatus.PreconditionFailed, 1), (reply.Result.Status, reply.Result.FailedGuard));
        Assert.Equal(WriteStatus.Applied, Write(new Transaction([Guard.Exists(_keys[0]), Guard.Exists(_keys[1])], [])).Result.Status);
    }

    private static CallResult Answer(Vote vote) => new(CallStatus.Answered, new BucketReply(0) { Vote = vote });

    private Operation Put(int key, string value) => Operation.Put(_keys[key], System.Text.Encoding.ASCII.GetBytes(value));

    private BucketId BucketOf(StoreKey key) => _fixture.Map.BucketOf(key.Namespace, key.Bytes.Span);

    private StoreReply<WriteResult> Write(Transaction transaction, RequestIdentity identity = default, double seconds = 5) =>
        _fixture.Time.Run(() => _fixture.Router.WriteAsync(transaction, identity, For(seconds), default).AsTask());

    /// <summary>Lets everything happen that nobody waits for.</summary>
    private void Settle() => _fixture.Time.Run(async () =>
    {
        await Task.Delay(TimeSpan.FromSeconds(3), _fixture.Time);
        return true;
    });

    private string? ValueOf(int key) =>
        _buckets.TryGetValue(BucketOf(_keys[key]), out var bucket) && bucket.Records.TryGet(_keys[key], out var record)
            ? System.Text.Encoding.ASCII.GetString(record.Value.Span)
            : null;

    private string Read()
    {
        var result = Write(new Transaction([], [Operation.Get(_keys[0]), Operation.Get(_keys[1])])).Result;
        Assert.Equal(WriteStatus.Applied, result.Status);
        return string.Join(
            ' ', result.Steps.Select(static step => step.Records.IsEmpty ? "-" : System.Text.Encoding.ASCII.GetString(step.Records[0].Value.Span)));
    }

    private void Change(int key, Operation operation) =>
        Of(BucketOf(_keys[key])).Apply(CommandCodec.Encode(new TransactionCommand(_fixture.Time.Wall, default, Transaction.Of(operation))));

    private CallResult Respond(SentCopy copy)
    {
        if (copy.Request is QueryRequest query)
        {
            _look(copy);
            return new CallResult(CallStatus.Answered, new BucketReply(0) { Query = Of(copy.Bucket).Query(query.Transaction, query.Since) });
        }

        var command = ((PartRequest)copy.Request).Command;
        return _intercept(copy, command) ?? Answer(Apply(copy.Bucket, command));
    }

    private BucketState Of(BucketId id)
    {
        if (!_buckets.TryGetValue(id, out var bucket))
        {
            _buckets.Add(id, bucket = BucketState.Create(BucketLimits.Default));
            bucket.Apply(CommandCodec.Encode(new RaiseFeatureLevelCommand(WallTime.Zero, FeatureLevels.Coordination)));
        }

        return bucket;
    }

    private Vote Apply(BucketId id, BucketCommand command)
    {
        var bucket = Of(id);
        var now = _fixture.Time.Wall + _lead;
        return bucket.Apply(CommandCodec.Encode(command switch
        {
            PrepareCommand prepare => new PrepareCommand(now, prepare.Part),
            _ => new ResolveCommand(now, ((ResolveCommand)command).Id, ((ResolveCommand)command).Verdict, ((ResolveCommand)command).Finished),
        })).Vote!;
    }
}
