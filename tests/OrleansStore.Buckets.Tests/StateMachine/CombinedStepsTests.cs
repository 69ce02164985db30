using System.Security.Cryptography;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.StateMachine;

/// <summary>Ranges among other steps, and prepared parts with two branches.</summary>
[Trait("Category", "Unit")]
public sealed class CombinedStepsTests
{
    private static readonly KeyRange Prefix = KeyRange.OfPrefix("p/");
    private static readonly Presumption FalseGuard = new(TakesOtherwise: true, HasFalseGuard: true, null, null);
    private static readonly Transaction Branching = new(
        [Guard.CompareRange(Prefix, CompareField.Count, CompareOperator.Equal, 0)],
        [Make.Put("w", "").WithWideFlags(1UL << 40)],
        [Operation.DeleteRange(Prefix), Operation.Increment(Make.Key("p/n")), Operation.GetRange(Prefix)]);

    private readonly BucketState _state = BucketState.Create(BucketLimits.Default);

    public CombinedStepsTests()
    {
        _state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Trimming));
        _state.Put(0, "p/n", "41");
    }

    [Fact]
    public void Changes_ApplyInOrder_AndReadsSeeTheStateBefore_AlsoOnARetryAfterASnapshot()
    {
        for (var i = 0; i < 600; i++)
        {
            _state.Put(0, $"p/x{i}", "");
        }

        var first = _state.Write(1, Branching, Make.WithKey("id"));
        var restored = Make.Decode(Make.Encode(_state.TakeView()));

        Assert.Equal((601, 1, "41"), (first.Steps[0].Number, first.Steps[1].Number, first.Steps[2].Records[0].GetText()));
        Assert.Equal(AnswerText.Of(first), AnswerText.Of(restored.Write(2, Branching, Make.WithKey("id"))));
        Assert.Equal("1", restored.ValueOf("p/n"));
    }

    [Fact]
    public void TooLargeReads_ChangeNothing_AndAreRemembered()
    {
        Array.ForEach(["p/1", "p/2", "p/3", "p/4"], key => _state.Put(0, key, new string('x', 900_000)));

        Assert.Equal(WriteStatus.RangeTooLarge, _state.Write(1, Branching, Make.WithKey("id")).Status);
        _state.Put(2, "p/1", "");
        Assert.Equal((WriteStatus.RangeTooLarge, "41"), (_state.Write(3, Branching, Make.WithKey("id")).Status, _state.ValueOf("p/n")));
    }

    [Fact]
    public void RetryOnTheLeader_DoesNotRead_ARecordThatExpiredWithTheFirstAttempt()
    {
        _state.Write(0, Transaction.Of(Make.Put("a", "1", Expiry.At(Make.At(5)))));
        var read = new TransactionCommand(Make.At(9), Make.WithKey("id"), Transaction.Of(Operation.Get(Make.Key("a"))));

        Assert.Empty(_state.Apply(read).Write!.Steps[0].Records);
        Assert.Empty(_state.FindAnswer(read)!.Steps[0].Records);
    }

    [Fact]
    public void PreparedPart_KeepsItsBranch_AndLocksItsDeletedRange_ThroughASnapshot()
    {
        Assert.True(_state.Apply(Prepare(1, default)).Vote!.IsObjection);
        Assert.Equal(VoteStatus.Yes, _state.Apply(Prepare(2, FalseGuard)).Vote!.Status);
        var restored = Make.Decode(Make.Encode(_state.TakeView()));

        Assert.True(restored.IsBlocked(Transaction.Of(Make.Put("p/new", ""))));
        Assert.True(restored.IsBeingChanged(Make.Key("p/new")));
        Assert.Single(restored.FindChanges(KeyRange.Between("p/x", "q")));
        Assert.False(restored.IsBeingChanged(KeyRange.Between("p0", "q")));

        restored.Apply(new ResolveCommand(Make.At(1), new PartId(Make.At(0), 2), PartVerdict.Commit));
        Assert.Equal(("1", null, false), (restored.ValueOf("p/n"), restored.ValueOf("w"), restored.IsBeingChanged(Prefix)));
    }

    [Fact]
    public void Part_Objects_WhenTheFailureOrTheFalseGuardIsGone()
    {
        var failure = new BranchFailure(WriteStatus.NotANumber, 1);
        Assert.True(_state.Apply(Prepare(1, FalseGuard with { Rejection = failure, OwnFailure = failure })).Vote!.IsObjection);

        _state.Write(0, Transaction.Of(Operation.DeleteRange(Prefix)));
        Assert.True(_state.Apply(Prepare(2, FalseGuard)).Vote!.IsObjection);
    }

    [Fact]
    public void Encoding_IsStableAndUnique_AndDamageIsRefused()
    {
        var bytes = CommandCodec.Encode(Prepare(1, FalseGuard with { Rejection = new(WriteStatus.OutOfRange, 3) }));
        for (var bit = 0; bit < 8 * bytes.Length; bit++)
        {
            var damaged = bytes.ToArray();
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            var failure = Record.Exception(() => Assert.Equal(damaged, CommandCodec.Encode(CommandCodec.Decode(damaged))));
            Assert.True(failure is null or CorruptionException or UnknownCommandException, failure?.ToString());
        }

        Assert.Equal("F9E74E1A7B726AD53F2BC77502E768E4", Convert.ToHexString(SHA256.HashData(bytes), 0, 16));
    }

    private static PrepareCommand Prepare(uint attempt, Presumption presumed) => new(
        Make.At(0),
        new TransactionPart(new(Make.At(0), attempt), [new(new BucketId(9), Make.At(0))], TimeSpan.Zero, Make.WithKey("id"), Branching)
        {
            Presumed = presumed,
        });
}
