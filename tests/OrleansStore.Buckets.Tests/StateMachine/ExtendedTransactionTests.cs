using System.Text;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.StateMachine;

/// <summary>Transactions with two branches, compares, reads and increments.</summary>
[Trait("Category", "Unit")]
public sealed class ExtendedTransactionTests
{
    private readonly BucketState _state = BucketState.Create(BucketLimits.Default);

    public ExtendedTransactionTests() => _state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Coordination));

    [Fact]
    public void Branch_IsChosenByTheGuards_AndItsChangesShareARevision()
    {
        var transaction = new Transaction(
            [Guard.NotExists(Make.Key("a"))], [Make.Put("a", "1"), Make.Put("b", "1")], otherwise: [Make.Put("c", "1"), Operation.Delete(Make.Key("b"))]);

        var first = _state.Write(0, transaction);
        var second = _state.Write(0, transaction);

        Assert.Equal((WriteStatus.Applied, true, 1UL), (first.Status, first.Succeeded, first.Revision.Value));
        Assert.Equal((WriteStatus.Applied, false, 2UL), (second.Status, second.Succeeded, second.Revision.Value));
        Assert.Equal([OperationOutcome.Created, OperationOutcome.Deleted], second.Operations.ToArray());
        Assert.Equal(("1", null, "1"), (_state.ValueOf("a"), _state.ValueOf("b"), _state.ValueOf("c")));
    }

    // The first copy took the other branch; by now the guards would choose this one.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Retry_GetsTheSameBranchAndRevision_WhenTheGuardsWouldChooseTheOther(bool hasKey)
    {
        var identity = hasKey ? Make.WithKey("k") : Make.InSession(1, 1);
        var transaction = new Transaction([Guard.Exists(Make.Key("a"))], [Make.Put("then", "1")], otherwise: [Make.Put("else", "1"), Make.Put("a", "1")]);

        var first = _state.Write(0, transaction, identity);
        var again = _state.Apply(Make.Command(1, transaction, identity));

        Assert.True(again.IsRepeat);
        Assert.Equal(AnswerText.Of(first), AnswerText.Of(again.Write));
        Assert.False(again.Write!.Succeeded);
        Assert.Null(_state.ValueOf("then"));
        Assert.Equal(new Revision(1), _state.Revision);
    }

    [Fact]
    public void Retry_ReadsWhatEndsAsItArrives()
    {
        var count = new Transaction([], [Operation.CountRange(Make.Key("p/")), Operation.Get(Make.Key("p/1"))]);
        _state.Write(0, Transaction.Of(Make.Put("p/1", "v", Expiry.After(TimeSpan.FromMilliseconds(5)))));

        var first = _state.Write(1, count, Make.WithKey("k"));
        var again = _state.Write(10, count, Make.WithKey("k"));

        Assert.Equal(1, first.Steps[0].Number);
        Assert.Equal(AnswerText.Of(first), AnswerText.Of(again));
    }

    [Fact]
    public void DeleteRange_RemovesWhatItMay_AndSaysWhetherThereIsMore()
    {
        foreach (var key in new[] { "p/1", "p/2", "p/3", "p/4", "q" })
        {
            _state.Put(0, key, "v");
        }

        // One ends with the command, and was removed by nobody.
        _state.Write(0, Transaction.Of(Make.Put("p/0", "v", Expiry.After(TimeSpan.FromMilliseconds(5)))));
        var first = _state.Write(10, Transaction.Of(Operation.DeleteRange(Make.Key("p/"), 3)), Make.WithKey("k"));
        var again = _state.Write(11, Transaction.Of(Operation.DeleteRange(Make.Key("p/"), 3)), Make.WithKey("k"));
        var last = _state.Write(12, Transaction.Of(Operation.DeleteRange(Make.Key("p/"), 3)));

        Assert.Equal(new StepResult { Number = 3, HasMore = true }, Assert.Single(first.Steps));
        Assert.Equal(AnswerText.Of(first), AnswerText.Of(again));
        Assert.Equal(new StepResult { Number = 1 }, Assert.Single(last.Steps));
        Assert.Equal((1, "v"), (_state.Records.Count, _state.ValueOf("q")));
    }

    // What is removed stays in the history, and those who watch must find it there.
    [Fact]
    public void DeleteRange_RemovesFewLargeRecordsAtATime()
    {
        for (var i = 0; i < 5; i++)
        {
            _state.Put(0, $"p/{i}", new string('v', StoreLimits.MaxRangeDeletionBytes / 2));
        }

        Assert.Equal(new StepResult { Number = 2, HasMore = true }, _state.Write(0, Transaction.Of(Operation.DeleteRange(Make.Key("p/")))).Steps[0]);
        Assert.Equal(new StepResult { Number = 2, HasMore = true }, _state.Write(0, Transaction.Of(Operation.DeleteRange(Make.Key("p/")))).Steps[0]);
        Assert.Equal(new StepResult { Number = 1 }, _state.Write(0, Transaction.Of(Operation.DeleteRange(Make.Key("p/")))).Steps[0]);
    }

    [Fact]
    public void DeleteRange_LeavesTheStoresOwnRecords()
    {
        Assert.Throws<ArgumentException>(() => Transaction.Of(Operation.DeleteRange(new KeyRange(NamespaceId.System))));
        Assert.Throws<ArgumentException>(() => Operation.DeleteRange(new StoreKey(NamespaceId.System, Make.Value("p"))));
    }

    [Fact]
    public void Retry_DoesNotIncrementAgain_AndTellsTheFirstSum()
    {
        var increment = Transaction.Of(Operation.Increment(Make.Key("n"), 5));
        _state.Write(0, increment, Make.WithKey("k"));
        _state.Write(1, increment, Make.WithKey("other"));
        var again = _state.Write(2, increment, Make.WithKey("k"));

        Assert.Equal((5L, "10"), (again.Steps[0].Number!.Value, _state.ValueOf("n")));
    }

    // At the revision of the transaction a read would find its own write; at the one before, a record that ended when the transaction came.
    [Fact]
    public void Retry_ReadsWhatTheFirstCopyRead_WhenTheTransactionWroteIt()
    {
        _state.Write(0, Transaction.Of(Make.Put("p/ends", "x", Expiry.After(TimeSpan.FromMilliseconds(5)))));
        _state.Put(0, "p/a", "old");
        _state.Put(0, "p/b", "gone");
        var transaction = new Transaction([], [Operation.Get(Make.Key("p/a")), Make.Put("p/a", "new"), Operation.GetRange(Make.Key("p/")),
            Operation.Delete(Make.Key("p/b")), Operation.CountRange(Make.Key("p/"))]);

        var first = _state.Write(10, transaction, Make.WithKey("k"));
        _state.Put(11, "p/a", "newer");
        _state.Put(11, "p/0", "first");
        _state.Write(11, Transaction.Of(Operation.Delete(Make.Key("p/a"))));
        var again = _state.Write(12, transaction, Make.WithKey("k"));

        Assert.Equal("old", Encoding.ASCII.GetString(first.Steps[0].Records[0].Value.Span));
        Assert.Equal(["p/a", "p/b"], first.Steps[2].Records.Select(record => record.Key.GetText()));
        Assert.Equal(2, first.Steps[4].Number);
        Assert.Equal(AnswerText.Of(first), AnswerText.Of(again));
    }

    [Fact]
    public void Retry_ReadsWhatTheFirstCopyRead_WhenThatEndsWithTheRetry()
    {
        _state.Write(0, Transaction.Of(Make.Put("a", "x", Expiry.After(TimeSpan.FromMilliseconds(5)))));
        var transaction = new Transaction([], [Operation.Get(Make.Key("a")), Operation.CountRange(Make.Key("a")), Make.Put("b", "1")]);

        var first = _state.Write(1, transaction, Make.WithKey("k"));
        var again = _state.Write(9, transaction, Make.WithKey("k"));

        Assert.Equal(1, first.Steps[1].Number);
        Assert.Equal(AnswerText.Of(first), AnswerText.Of(again));
    }

    [Fact]
    public void Retry_SaysCompacted_WhenTheHistoryNoLongerHoldsWhatWasRead()
    {
        var state = BucketState.Create(BucketLimits.Default with { MaxHistoryEvents = 2 });
        state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Coordination));
        var transaction = new Transaction([], [Operation.Get(Make.Key("a")), Operation.Increment(Make.Key("n"))]);
        state.Write(0, transaction, Make.WithKey("k"));
        for (var i = 0; i < 3; i++)
        {
            state.Put(0, "b", "x");
        }

        var again = state.Write(1, transaction, Make.WithKey("k"));

        Assert.Equal((WriteStatus.Applied, 1UL), (again.Status, again.Revision.Value));
        Assert.True(again.Steps[0].IsCompacted);
        Assert.Equal(1, again.Steps[1].Number);
    }

    [Theory]
    [InlineData("5", 3, "8")]
    [InlineData("-5", 3, "-2")]
    [InlineData("007", 1, "8")]
    [InlineData(null, 1, "1")]
    [InlineData("9223372036854775806", 1, "9223372036854775807")]
    [InlineData("-9223372036854775808", 0, "-9223372036854775808")]
    public void Increment_AddsToDecimalText(string? value, long by, string expected)
    {
        if (value is not null)
        {
            _state.Put(0, "n", value);
        }

        Assert.Equal(WriteStatus.Applied, _state.Write(0, Transaction.Of(Operation.Increment(Make.Key("n"), by))).Status);
        Assert.Equal(expected, _state.ValueOf("n"));
    }

    [Theory]
    [InlineData("9223372036854775807", 1, WriteStatus.OutOfRange)]
    [InlineData("-9223372036854775808", -1, WriteStatus.OutOfRange)]
    [InlineData("9223372036854775808", 1, WriteStatus.NotANumber)]
    [InlineData("", 1, WriteStatus.NotANumber)]
    [InlineData("-", 1, WriteStatus.NotANumber)]
    [InlineData("+1", 1, WriteStatus.NotANumber)]
    [InlineData("1 ", 1, WriteStatus.NotANumber)]
    [InlineData("1.5", 1, WriteStatus.NotANumber)]
    public void Increment_ChangesNothing_WhenThereIsNoSum(string value, long by, WriteStatus expected)
    {
        _state.Put(0, "n", value);
        var refused = _state.Write(0, new Transaction([], [Make.Put("a", "1"), Operation.Increment(Make.Key("n"), by)]), Make.WithKey("k"));

        Assert.Equal((expected, 1), (refused.Status, refused.FailedStep!.Value));
        Assert.Equal((value, null, new Revision(1)), (_state.ValueOf("n"), _state.ValueOf("a"), _state.Revision));

        // The refusal is remembered, also where the sum would be right by now.
        _state.Put(1, "n", "0");
        Assert.Equal(AnswerText.Of(refused),
            AnswerText.Of(_state.Write(1, new Transaction([], [Make.Put("a", "1"), Operation.Increment(Make.Key("n"), by)]), Make.WithKey("k"))));
    }

    [Fact]
    public void Increment_StaysWithinItsBounds_AndKeepsWhatTheRecordHas()
    {
        var owner = new LeaseId(7).Owner;
        _state.Write(0, Transaction.Of(Operation.Grant(new LeaseId(7), TimeSpan.FromMinutes(1))));
        _state.Write(0, Transaction.Of(Operation.Put(Make.Key("n"), Make.Value("1"), "x/y", Expiry.After(TimeSpan.FromSeconds(9)), owner, 3)));

        Assert.Equal(WriteStatus.Applied, _state.Write(1, Transaction.Of(Operation.Increment(Make.Key("n"), -1, min: 0, max: 1))).Status);
        Assert.Equal(WriteStatus.OutOfRange, _state.Write(1, Transaction.Of(Operation.Increment(Make.Key("n"), -1, min: 0, max: 1))).Status);

        Assert.True(_state.Records.TryGet(Make.Key("n"), out var packed));
        var record = packed.ToRecord();
        Assert.Equal(("x/y", Make.At(9000), owner, 3U, 2UL), (record.ContentType, record.ExpiresAt!.Value, record.Owner!.Value, record.Flags, record.Version));
    }

    [Fact]
    public void Transaction_RaisesNothing_WhenItOnlyReads()
    {
        _state.Put(0, "a", "1");
        var read = _state.Write(
            0, new Transaction([Guard.Exists(Make.Key("b"))], [Make.Put("b", "1")], otherwise: [Operation.Get(Make.Key("a")), Operation.Get(Make.Key("b"))]));

        Assert.Equal((false, new Revision(1), new Revision(1)), (read.Succeeded, read.Revision, _state.Revision));
        Assert.Single(read.Steps[0].Records);
        Assert.Empty(read.Steps[1].Records);
    }

    // A deletion raises no revision of what is left: only the count tells.
    [Fact]
    public void RangeCompare_SeesADeletion_ByItsCount()
    {
        _state.Put(0, "p/a", "1");
        _state.Put(0, "p/b", "1");
        var seen = _state.Revision;
        _state.Write(0, Transaction.Of(Operation.Delete(Make.Key("p/b"))));

        Assert.Equal(
            -1, _state.FindFailedGuard(new Transaction([Guard.CompareRange(Make.Key("p/"), CompareField.Revision, CompareOperator.Less, seen.Value + 1)], [])));
        Assert.Equal(0, _state.FindFailedGuard(new Transaction([Guard.CompareRange(Make.Key("p/"), CompareField.Count, CompareOperator.Equal, 2)], [])));
    }

    [Fact]
    public void Reads_EndWithTheirLimits_AndSaySo()
    {
        var value = new byte[StoreLimits.MaxReadBytes / 2];
        for (var i = 0; i < 3; i++)
        {
            _state.Write(0, Transaction.Of(Operation.Put(Make.Key($"p/{i}"), value)));
        }

        var steps = _state.Write(0,
            new Transaction([], [Operation.GetRange(Make.Key("p/"), 1), Operation.GetRange(Make.Key("p/")), Operation.Get(Make.Key("p/2")),
                Operation.Get(Make.Key("none"))])).Steps;

        Assert.Equal([(1, true), (0, true), (0, true), (0, false)], steps.Select(step => (step.Records.Length, step.HasMore)));
    }

    [Fact]
    public void Transaction_ThatAnOlderReleaseKnows_StaysAsItWas()
    {
        Assert.False(new Transaction(
            [
                Guard.Compare(Make.Key("a"), CompareField.Revision, CompareOperator.Equal, 7),
                Guard.Compare(Make.Key("b"), CompareField.Version, CompareOperator.Equal, 0),
                Guard.Compare(Make.Key("c"), CompareField.CreateRevision, CompareOperator.Greater, 0),
                Guard.Compare(Make.Key("d"), CompareOperator.Equal, Make.Value("1")),
            ],
            [Make.Put("a", "1")]).IsExtended);
        Assert.True(new Transaction([Guard.Exists(Make.Key("a"))], [], otherwise: []).IsExtended);
    }

    [Fact]
    public void Transaction_IsRefused_WhenItBreaksARule()
    {
        var put = Make.Put("a", "1");
        Assert.Throws<ArgumentException>(() => new Transaction([], [put], otherwise: [put]));
        Assert.Throws<ArgumentException>(() => new Transaction([], [put, Operation.Increment(Make.Key("a"))]));
        Assert.Throws<ArgumentException>(() => new Transaction([Guard.Exists(Make.Key("a"))], [put], otherwise: [put, put]));
        var half = Enumerable.Range(0, 65).Select(i => Operation.Get(Make.Key($"{i}")));
        Assert.Throws<ArgumentException>(() => new Transaction([Guard.Exists(Make.Key("a"))], [.. half], otherwise: [.. half]));
        Assert.Throws<ArgumentOutOfRangeException>(() => Guard.CompareRange(Make.Key("a"), CompareField.Count, CompareOperator.Less, 10_001));
    }
}
