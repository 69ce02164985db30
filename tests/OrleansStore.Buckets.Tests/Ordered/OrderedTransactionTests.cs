using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Restores;
using OrleansStore.Buckets.StateMachine;
using static OrleansStore.Buckets.Tests.Make;

namespace OrleansStore.Buckets.Tests.Ordered;

/// <summary>The rules of ordered transactions that the model test does not reach. Times are in milliseconds.</summary>
[Trait("Category", "Unit")]
public sealed class OrderedTransactionTests
{
    private static readonly KeyRange All = new(NamespaceId.Default);

    private readonly BucketState _state = Create();

    internal static BucketState Create(BucketLimits? limits = null)
    {
        var state = BucketState.Create(limits ?? BucketLimits.Default);
        state.Apply(new RaiseFeatureLevelCommand(At(0), FeatureLevels.Restore));
        return state;
    }

    [Fact]
    public void Command_HasGoldenBytes()
    {
        var step = OrderedStep.If(
            [StepCondition.Missing(Key("a"))],
            [OrderedStep.Put(Key("a"), Value("v"), PutOptions.ReturnPrevious, flags: (2UL << 32) | 3)],
            [OrderedStep.Delete(All)]);

        Assert.Equal(
            "010A0010A5D4E800000001FE0100" + "040000" + "0100" + "01" + "000000000100610200610001" + "0000000000000000"
            + "0100" + "010000" + "0102000000" + "0100000000010061" + "03000000" + "010000" + "0100000076"
            + "0100" + "020000" + "00" + "0000000000000000",
            Convert.ToHexString(Command(0, Of(step))));
    }

    [Fact]
    public void Deletion_RemovesAnyNumberOfRecords_AtOneRevision()
    {
        Fill(_state, 20_000);
        var before = _state.Revision;

        var result = _state.Write(0, Of(OrderedStep.Delete(All), PutOf("k5"), OrderedStep.Read(All)));

        Assert.Equal((before.Next, 1), (result.Revision, _state.Records.Count));
        Assert.Equal([20_000, 0, 1], result.Ordered!.Steps.Select(static step => step.Count));
    }

    [Fact]
    public void Result_ThatIsTooLarge_FailsTheStep_AndChangesNothing()
    {
        var value = new byte[StoreLimits.MaxValueBytes];
        _state.Write(0, Of(OrderedStep.Put(Key("a"), value, flags: ulong.MaxValue)));
        _state.Write(0, Of(OrderedStep.Put(Key("b"), value)));

        var refused = _state.Write(0, Of(PutOf("c"), OrderedStep.Delete(All, returnsPrevious: true)));

        Assert.Equal(StepOutcome.TooLarge, Assert.Single(refused.Ordered!.Failures()).Outcome);
        Assert.Equal((WriteStatus.PreconditionFailed, 2), (refused.Status, _state.Records.Count));
        Assert.Equal(2, _state.Write(0, Of(OrderedStep.Read(All, new() { KeysOnly = true }))).Ordered!.Steps[0].Records.Length);
        Assert.Single(_state.Write(0, Of(OrderedStep.Delete(Key("a"), returnsPrevious: true))).Ordered!.Steps[0].Records);
    }

    [Fact, Trait("Category", "Slow")]
    public void Steps_ThatExamineTooManyRecords_Fail()
    {
        Fill(_state, 10_000);
        var counts = Enumerable.Repeat(OrderedStep.Read(All, new() { CountOnly = true }), 1001);

        var refused = _state.Write(0, Of([.. counts, OrderedStep.Delete(All)]));

        Assert.Equal([StepOutcome.TooLarge, StepOutcome.TooLarge], refused.Ordered!.Failures().Select(static step => step.Outcome));
        Assert.Equal(10_000, _state.Records.Count);
    }

    [Fact]
    public void Constructor_RefusesWhatExceedsALimit_AndSystemRecords()
    {
        var (system, nested) = (new StoreKey(NamespaceId.System, Value("k")), PutOf("a"));
        for (var depth = 0; depth < OrderedTransaction.MaxDepth; depth++)
        {
            nested = OrderedStep.If([], [nested], []);
        }

        var large = OrderedStep.Put(Key("a"), new byte[StoreLimits.MaxValueBytes]);
        ImmutableArray<OrderedStep>[] invalid =
        [
            [OrderedStep.If([], [nested], [])],
            [.. Enumerable.Repeat(PutOf("a"), OrderedTransaction.MaxSteps + 1)],
            [OrderedStep.Check([.. Enumerable.Repeat(StepCondition.Exists(Key("a")), OrderedTransaction.MaxConditions + 1)])],
            [large, large],
            [OrderedStep.Compact(new Revision(1)), PutOf("a")],
            [OrderedStep.Put(system, default)],
            [OrderedStep.Delete(new KeyRange(NamespaceId.Files))],
            [OrderedStep.If([StepCondition.Exists(system)], [], [])],
        ];

        Assert.All(invalid, static steps => Assert.Throws<ArgumentException>(() => new OrderedTransaction(steps)));
        Assert.Equal(WriteStatus.Applied, _state.Write(0, Of(nested), WithKey("deep")).Status);
        Assert.Equal(WriteStatus.Applied, Reload(_state).Write(0, Of(nested), WithKey("deep")).Status);
    }

    [Fact]
    public void Retry_KeepsOutcomesAndCounts_WhenTheHistoryHasLostItsRecords()
    {
        var state = Create(BucketLimits.Default with { MaxHistoryEvents = 2 });
        var transaction = Of(PutOf("a"), OrderedStep.Delete(All, returnsPrevious: true), PutOf("b"));
        var first = state.Write(0, transaction, WithKey("id"));
        Fill(state, 3);

        var retry = state.Write(0, transaction, WithKey("id"));

        Assert.Equal((first.Revision, true), (retry.Revision, retry.Ordered!.LacksRecords));
        Assert.Equal(first.Ordered!.Steps.Select(static step => step.WithoutRecords()), retry.Ordered.Steps);
        Assert.Equal(WriteStatus.IdempotencyMismatch, state.Write(0, Of(PutOf("c")), WithKey("id")).Status);
    }

    [Fact]
    public void Changes_DoNotShareARevision_WithRecordsThatExpireInTheSameCommand()
    {
        _state.Write(0, Of(OrderedStep.Put(Key("a"), Value("old"), expiry: Expiry.At(At(50)))));
        var put = OrderedStep.Put(Key("a"), Value("new"), expiry: Expiry.After(TimeSpan.FromSeconds(9)));
        var transaction = Of(OrderedStep.Read(All, new() { AtRevision = new Revision(1) }), OrderedStep.Read(All), put, OrderedStep.Read(All));

        var result = _state.Write(100, transaction, WithKey("id"));

        Assert.Equal(new Revision(3), result.Revision);
        Assert.Equal(["old", "", "", "new"], result.Ordered!.Steps.Select(static step => string.Concat(step.Records.Select(static r => r.GetText()))));
        Assert.Equal([2UL, 2, 3, 3], result.Ordered.Steps.Select(step => result.Ordered.RevisionOf(step, result.Revision).Value));
        Assert.Equal(OrderedText.Of(result), OrderedText.Of(_state.Write(20_000, transaction, WithKey("id"))));
    }

    [Fact]
    public void Acquire_FailsDuringTheLockDelay_OfALeaseThatAStepHasEnded()
    {
        var (holder, next) = (LocalLease.IdOf(1), LocalLease.IdOf(2));
        var terms = new LocalLease(LocalLease.Endless, LeaseEnd.Release, TimeSpan.FromSeconds(1));
        _state.Write(0, Transaction.Of(terms.Grant(holder, 1)));
        _state.Write(0, Transaction.Of(terms.Grant(next, 2)));
        _state.Write(0, Of(Acquire(holder), OrderedStep.EndLease(holder)));

        Assert.Equal(StepOutcome.ConditionFailed, _state.Write(999, Of(Acquire(next))).Ordered!.Steps[0].Outcome);
        Assert.Equal(2UL, _state.Write(1000, Of(Acquire(next), OrderedStep.Read(All))).Ordered!.Steps[1].Records[0].LockIndex);

        static OrderedStep Acquire(LeaseId lease) =>
            OrderedStep.Put(Key("k"), default, PutOptions.CountNewLease, lease).Requiring(StepCondition.Missing(LockDelay.KeyOf(Key("k"))));
    }

    [Fact]
    public void Compaction_RefusesScansBelowTheMark_AndKeepsTheHistory()
    {
        _state.Put(0, "a", "1");
        _state.Write(0, Transaction.Of(Operation.Delete(Key("a"))));
        _state.Put(0, "b", "1");

        Assert.Equal(new Revision(3), _state.Write(0, Of(OrderedStep.Compact(new Revision(2)))).Revision);

        var state = Reload(_state);
        Assert.Equal([ReadStatus.Compacted, ReadStatus.Found], [ScanAt(state, 1), ScanAt(state, 2)]);
        Assert.Equal(3, state.HistoryCount);
    }

    [Fact]
    public void Key_ThatIsDeletedTwiceAndCreatedAgainInOneRevision_SurvivesACompactionAndASnapshot()
    {
        _state.Put(0, "a", "old");

        var result = _state.Write(0, Of(OrderedStep.Delete(Key("b")), OrderedStep.Delete(All), OrderedStep.Delete(Key("a")), PutOf("a")));
        _state.Write(0, Of(OrderedStep.Compact(result.Revision)));

        var (state, steps) = (Reload(_state), result.Ordered!.Steps);
        Assert.Equal([(0, 1UL), (1, 2), (0, 2), (0, 2)], steps.Select(step => ((int)step.Count, result.Ordered.RevisionOf(step, result.Revision).Value)));
        Assert.Equal(("1", 3), (state.ValueOf("a"), state.HistoryCount));
        Assert.Equal(WriteStatus.PreconditionFailed, state.Write(0, Of(PutOf("b"), OrderedStep.Read(All, new() { AtRevision = new(1) }))).Status);
        Assert.Null(state.ValueOf("b"));
    }

    [Fact]
    public void Lift_ContinuesAboveTheTarget_AndHidesAllBefore()
    {
        _state.Put(0, "a", "1");
        _state.Write(0, Of(OrderedStep.LiftRevision(new Revision(500))));

        var state = Reload(_state);
        Assert.Equal(new Revision(501), state.Put(0, "a", "2").Revision);
        Assert.Equal([ReadStatus.Compacted, ReadStatus.Compacted, ReadStatus.Found], [ScanAt(state, 1), ScanAt(state, 499), ScanAt(state, 500)]);
        Assert.Equal(new Revision(501), state.Write(0, Of(OrderedStep.LiftRevision(new Revision(7)))).Revision);
    }

    [Theory]
    [InlineData(FeatureLevels.Restore, 3, true)]
    [InlineData(FeatureLevels.Restore, 5, false)]
    [InlineData(FeatureLevels.Coordination, 3, false)]
    public void History_SparesARecentRevision_UpToFourTimesItsSize(ushort level, int factor, bool isSpared)
    {
        var state = BucketState.Create(BucketLimits.Default);
        state.Apply(new RaiseFeatureLevelCommand(At(0), level));
        state.Apply(new SetPolicyCommand(At(0), new Epoch(1), TimeSpan.Zero, TimeSpan.Zero, 100_000));

        state.Write(0, Transaction.Of(Operation.Put(Key("a"), new byte[factor * 100_000])));
        state = Reload(state);
        state.Put(5000, "b", "1");
        Assert.Equal(isSpared ? 2 : 1, state.HistoryCount);

        state.Put(5001, "c", "1");
        Assert.Equal(new Revision(1), state.CompactedRevision);
    }

    [Fact]
    public void DefaultTimeToLive_AppliesToPuts_ExceptThoseOfAFront()
    {
        var own = new StoreKey(NamespaceId.Fronts, Value("marker"));
        _state.Apply(new SetPolicyCommand(At(0), new Epoch(1), TimeSpan.FromSeconds(1), TimeSpan.Zero, 0));
        _state.Write(0, Of(PutOf("a"), OrderedStep.Put(own, default)));

        _state.Apply(new AdvanceTimeCommand(At(1000)));

        Assert.Equal(NamespaceId.Fronts, Assert.Single(_state.Records.After(null)).Namespace);
    }

    [Fact]
    public void WideFlagsAndLockIndex_SurviveARestoreBatch()
    {
        var packed = PackedRecord.Pack(Make.Put("a", "1"), new Revision(1), new Revision(2), 2, At(9), new RecordExtension(uint.MaxValue, 5));
        var batch = new RecordBatch();
        batch.Add(packed.ToRecord());

        var loaded = Assert.Single(RecordBatch.TryRead(batch.Bytes.Span)!).ToRecord();

        Assert.Equal((0xFFFF_FFFF_0000_0000, 5UL, "text/plain", "1"), (loaded.WideFlags, loaded.LockIndex, loaded.ContentType, loaded.GetText()));
    }

    private static Transaction Of(params ImmutableArray<OrderedStep> steps) => new(new OrderedTransaction(steps));

    private static OrderedStep PutOf(string key) => OrderedStep.Put(Key(key), Value("1"));

    private static BucketState Reload(BucketState state) => Decode(Encode(state.TakeView()));

    private static ReadStatus ScanAt(BucketState state, ulong revision) =>
        state.ReadPage(new ScanRequest(NamespaceId.Default) { Moment = ReadMoment.At(new Revision(revision)) }, []).Status;

    private static void Fill(BucketState state, int count)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(1000))
        {
            state.Write(0, Of([.. numbers.Select(static number => PutOf($"k{number}"))]));
        }
    }
}
