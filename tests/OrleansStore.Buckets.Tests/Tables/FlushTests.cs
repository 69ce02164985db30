using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Ordered;
using OrleansStore.Buckets.Tests.StateMachine;

namespace OrleansStore.Buckets.Tests.Tables;

/// <summary>Where a replica keeps its state must never show in a result (invariant "state from the log alone").</summary>
public sealed class FlushTests
{
    private static readonly WallTime Start = new(1_000_000);

    [Fact, Trait("Category", "Property")]
    public void FlushedState_EqualsOneInMemory() => Seeds.ForEach(12, Compare);

    [Fact, Trait("Category", "Slow")]
    public void FlushedState_EqualsOneInMemory_ForManySeeds() => Seeds.ForEach(150, seed => Compare(seed + 1_000_000));

    [Fact, Trait("Category", "Unit")]
    public void Flush_FreesEverything_ExceptLaterChanges()
    {
        var state = Fill(100);
        var flush = state.BeginFlush();
        var before = state.Tables.FlushableBytes;
        Put(state, "0");
        Complete(flush);
        Assert.InRange(state.Tables.FlushableBytes, 1, before / 20);
        Complete(state.BeginFlush());
        Assert.Equal((0L, 100, 101), (state.Tables.FlushableBytes, state.Records.Count, state.HistoryCount));
    }

    [Fact, Trait("Category", "Unit")]
    public void Flush_ReleasesTheRecordsOfTheLastCommand()
    {
        var state = Fill(1);
        var put = new TransactionCommand(Start, default, Transaction.Of(Operation.Put(Make.Key("last"), Make.Value("large"))));
        var events = state.Apply(CommandCodec.Encode(put)).Events;
        Assert.NotNull(events.Span[0].Record.Item);
        Complete(state.BeginFlush());
        Assert.Null(events.Span[0].Record.Item);
    }

    [Fact, Trait("Category", "Unit")]
    public void Expiry_DoesNotPassTheSameRemovalsAgain()
    {
        var state = Fill(500);
        var tables = Complete(state.BeginFlush());
        while (state.NextDueTime is { } due)
        {
            state.Apply(new AdvanceTimeCommand(due));
        }

        Assert.Equal(0, state.Records.Count);
        Assert.InRange(tables.Visited, 500, 1200);
    }

    [Fact, Trait("Category", "Unit")]
    public void Watch_GetsStoredChanges_ThatTheHistoryHasDropped()
    {
        var state = Fill(10, BucketLimits.Default with { MaxHistoryEvents = 10 });
        Complete(state.BeginFlush());
        state.Evicted = new EvictedChanges(state.CompactedRevision);
        Put(state, "a");
        Put(state, "b");
        List<ChangeEvent> evicted = [];
        state.Evicted.Current.Read(Revision.None, int.MaxValue, evicted);
        Assert.Equal([Make.Key("0"), Make.Key("1")], evicted.Select(static change => change.StoreKey));
        state.Evicted.Trim(Start, maxTotalBytes: evicted[1].SizeBytes);
        Assert.Equal(evicted[0].Revision, state.Evicted.Current.Compacted);
    }

    [Fact, Trait("Category", "Unit")]
    public void RangeDeletion_IsTooLarge_OnlyIfItWouldLoadTooMuchFromTables()
    {
        var state = Fill(100);
        Assert.False(Exceeds("1", 1_000));
        Complete(state.BeginFlush());
        Assert.Equal((true, false, false), (Exceeds("1", 1_000), Exceeds("1", 10_000), Exceeds("11", 1_000)));

        bool Exceeds(string prefix, long maxBytes) =>
            RangeMemory.Exceeds(state, Transaction.Of(Operation.DeleteRange(KeyRange.Of(NamespaceId.Default, Make.Value(prefix)))), maxBytes);
    }

    private static void Compare(ulong seed)
    {
        var random = new TestRandom(seed);
        var limits = seed % 3 == 0 ? BucketLimits.Default : CommandGenerator.TightLimits(random) with { MaxKeys = 100 };
        var (expected, state, flush) = (BucketState.Create(limits), BucketState.Create(limits), default(StateFlush));
        var log = new StoredLog(random, expected);
        for (var i = 0; i < 400; i++)
        {
            var command = i == 20 ? new RaiseFeatureLevelCommand(WallTime.Zero, FeatureLevels.Tables) : log.Next();
            state.PrepareRehearsal(CommandCodec.Encode(command))?.Invoke();
            Assert.Equal(Describe(expected, expected.Apply(command)), Describe(state, state.Apply(command)));
            switch (i < 20 ? int.MaxValue : random.Below(40))
            {
                case < 8 when flush is not null:
                    Complete(flush);
                    flush = null;
                    break;
                case < 10:
                    // If another flush is under way, it has failed.
                    flush = state.BeginFlush();
                    break;
                case 10:
                    (state, flush) = (random.Chance(50) ? Restart(state) : Transfer(state, random), null);
                    break;
                case 11 or 12:
                    Assert.Equal(Encode(expected.TakeView()), Encode(state.TakeView()));
                    var revision = new Revision((ulong)(1 + random.Below((int)Math.Min(expected.Revision.Value + 1, 1000))));
                    Assert.Equal(Read(expected, revision), Read(state.Freeze(), revision));
                    break;
                default:
                    break;
            }
        }

        Assert.Equal(StateHash.Compute(expected.TakeView()), StateHash.Compute(state.TakeView()));
    }

    private static ListTables Complete(StateFlush flush)
    {
        var tables = new ListTables(flush.ToTableFlush());
        flush.Source.Complete(flush, tables.TakeFirstPin());
        Assert.Equal(0, (flush.Basis as ListTables)?.Pins ?? 0);
        return tables;
    }

    private static BucketState Restart(BucketState state)
    {
        var (flush, decoder) = (state.BeginFlush(), new StateDecoder());
        decoder.Append(Encode(flush.View, isResidentOnly: true));
        decoder.Complete().Tables.Attach(Complete(flush).TakeFirstPin(), StoredTotals.Decode(flush.View.Totals.Encode()));
        return decoder.Complete();
    }

    private static BucketState Transfer(BucketState state, TestRandom random)
    {
        var decoder = new StateDecoder();
        foreach (var piece in Encode(state.TakeView()).Chunk(200 + random.Below(3000)))
        {
            decoder.Append(piece);
            Complete(decoder.BeginFlush()!);
        }

        Assert.Equal(0, decoder.Complete().Tables.FlushableBytes);
        return decoder.Complete();
    }

    private static byte[] Encode(BucketView view, bool isResidentOnly = false)
    {
        var bytes = new byte[StateEncoder.Measure(view) + 1];
        var length = new StateEncoder(view, isResidentOnly).Write(bytes);
        Assert.True(isResidentOnly || length == bytes.Length - 1, "The measured length must be exact.");
        return bytes[..length];
    }

    private static string Describe(BucketState state, ApplyResult applied)
    {
        var result = applied.Write ?? applied.Vote?.Result ?? applied.Outcome?.Result;
        var events = applied.Events.ToArray().Select(static change => $"{change.Kind} {Hex(change.Record)} {Hex(change.Previous)}");
        return $"{(result?.Ordered is null ? AnswerText.Of(result) : OrderedText.Of(result))} {string.Join(',', events)} {state.NextDueTime} "
            + Convert.ToHexString(state.Tables.Totals.Encode());
    }

    private static List<string> Read(BucketState state, Revision revision)
    {
        List<PackedRecord> records = [];
        ReadMoment[] moments = [default, ReadMoment.At(revision), ReadMoment.At(state.AppliedTime + TimeSpan.FromSeconds(-2)), PastReader.AllKnownDeletions];
        var pages = moments
            .Select(moment => state.ReadPage(new ScanRequest(NamespaceId.Default) { IncludeTotals = true }.WithMoment(moment), records)).ToList();
        var leases = OrderedGenerator.Leases.Select(lease => Convert.ToHexString((state.DescribeLease(lease)?.Value ?? default).Span));
        return [.. pages.Select(static page => $"{page.Status} {page.Revision} {page.Oldest} {page.Totals}"), .. records.Select(Hex), .. leases];
    }

    private static string Hex(PackedRecord record) => Convert.ToHexString(record.Bytes.Span);

    private static BucketState Fill(int count, BucketLimits? limits = null)
    {
        var state = BucketState.Create(limits ?? BucketLimits.Default);
        state.Apply(new RaiseFeatureLevelCommand(Start, FeatureLevels.Tables));
        for (var i = 0; i < count; i++)
        {
            Put(state, $"{i}");
        }

        return state;
    }

    private static void Put(BucketState state, string key) => state.Apply(
        new TransactionCommand(Start, default, Transaction.Of(Operation.Put(Make.Key(key), new byte[100], expiry: Expiry.After(TimeSpan.FromSeconds(5))))));
}
