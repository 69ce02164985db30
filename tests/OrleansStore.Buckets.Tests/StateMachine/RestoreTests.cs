using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.StateMachine;

/// <summary>The parts of the state machine that import and undelete rely on.</summary>
[Trait("Category", "Unit")]
public sealed class RestoreTests
{
    [Fact]
    public void Advance_SetsTheRevisionToMicroseconds_AndSurvivesASnapshot()
    {
        var state = Create(FeatureLevels.Restore);
        state.Put(1, "a", "1");
        state.Write(2, Transaction.Of(Make.Put("short", "1", Expiry.After(TimeSpan.FromMilliseconds(3)))));

        var advanced = state.Write(10, RevisionAdvance.Write).Revision;

        Assert.Equal((ulong)Make.At(10).UnixMilliseconds * 1000, advanced.Value);
        Assert.Equal(advanced.Next, state.Write(10, RevisionAdvance.Write).Revision);
        Assert.Equal(advanced.Next.Next, state.Put(11, "a", "2").Revision);
        var restored = Make.Decode(Make.Encode(state.TakeView()));
        List<ChangeEvent> events = [];
        restored.ReadHistory(new Revision(1), 100, events);
        Assert.Equal([1, 2, 3, advanced.Value, advanced.Value + 1, advanced.Value + 2], events.Select(change => change.Revision.Value));
        Assert.Equal("2", restored.ValueOf("a"));
    }

    [Fact]
    public void Advance_IsAnOrdinaryWrite_BelowItsFeatureLevel() =>
        Assert.Equal(new Revision(1), Create(FeatureLevels.Coordination).Write(10, RevisionAdvance.Write).Revision);

    [Fact]
    public void ReadOfASkippedRevision_IsCompacted()
    {
        var state = Create(FeatureLevels.Restore);
        var before = state.Put(1, "a", "1").Revision;
        var advanced = state.Write(10, RevisionAdvance.Write).Revision;

        Assert.Equal(
            [ReadStatus.Found, ReadStatus.Compacted, ReadStatus.Compacted, ReadStatus.Found],
            new[] { before, before.Next, new Revision(advanced.Value - 1), advanced }.Select(revision => Read(state, ReadMoment.At(revision), []).Status));
    }

    [Theory]
    [InlineData(FeatureLevels.Coordination)]
    [InlineData(FeatureLevels.Restore)]
    public void PermanentRecord_GetsNoDefaultTimeToLive_AlsoWhenItIsIncremented(ushort level)
    {
        var state = Create(level);
        state.Apply(new BucketPolicy { Epoch = new Epoch(2), DefaultTimeToLive = TimeSpan.FromSeconds(1) }.ToCommand(Make.At(0)));
        state.Write(1, Transaction.Of(Make.Put("kept", "1", Expiry.Permanent)));
        state.Write(2, Transaction.Of(Operation.Increment(Make.Key("kept"))));
        state.Put(3, "usual", "1");

        state.Put(5_000, "later", "1");

        Assert.Equal(("2", null), (state.ValueOf("kept"), state.ValueOf("usual")));
        Assert.True(state.Records.TryGet(Make.Key("kept"), out var record));
        Assert.Null(record.ToRecord().ExpiresAt);
        Assert.Equal(level == FeatureLevels.Restore, record.ExpiresAt is null);
    }

    [Fact]
    public void AllKnownDeletions_IncludeTheOldestRevisionOfTheHistory()
    {
        var state = Create(FeatureLevels.Restore);
        state.Put(1, "a", "1");
        state.Write(2, Transaction.Of(Operation.Delete(Make.Key("a"))));
        for (var i = 0; state.CompactedRevision == Revision.None; i++)
        {
            state.Put(3, "busy", $"{i}");
        }

        List<PackedRecord> page = [];
        Assert.Equal(ReadStatus.Compacted, Read(state, ReadMoment.DeletedSince(Make.At(0)), page).Status);
        Assert.Equal(ReadStatus.Found, Read(state, PastReader.AllKnownDeletions, page).Status);
        Assert.Equal(Make.Key("a"), Assert.Single(page).ToRecord().Key);
    }

    [Fact]
    public void Survey_CountsOnlyTheRecordsOfTheUser()
    {
        var state = Create(FeatureLevels.Restore);
        state.Put(1, "a", "1");
        var expected = state.GetStatistics();

        state.Write(2, RevisionAdvance.Write);
        state.Write(3, Transaction.Of(Operation.Grant(new LeaseId(7), TimeSpan.FromMinutes(1))));

        expected = expected with { Time = state.AppliedTime, Leases = 1 };
        Assert.Equal(1, expected.Records);
        Assert.Equal(expected, state.GetStatistics());
        Assert.Equal(expected, Make.Decode(Make.Encode(state.TakeView())).GetStatistics());
    }

    private static PageRead Read(BucketState state, ReadMoment moment, List<PackedRecord> page) =>
        state.ReadPage(new ScanRequest(NamespaceId.Default) { Moment = moment }, page);

    private static BucketState Create(ushort level)
    {
        var state = BucketState.Create(BucketLimits.Default);
        state.Apply(new RaiseFeatureLevelCommand(Make.At(0), level));
        return state;
    }
}
