using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Ordered;
using OrleansStore.Buckets.Tests.StateMachine;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Tests.Tables;

/// <summary>Where a replica keeps its state must never show in a result (invariant "state from the log alone").</summary>
[Trait("Category", "Virtual")]
public sealed class FlushTests
{
    private static readonly WallTime Start = new(1_000_000);

    [Fact, Trait("Category", "Property")]
    public void FlushedState_EqualsOneInMemory() => Seeds.ForEach(12, Compare);

    [Fact, Trait("Category", "Slow"), Trait("Category", "Long")]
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

    [Theory, Trait("Category", "Unit")]
    [InlineData("1")]
    [InlineData("2")]
    public void PastOfOneKey_DoesNotPassTheChangesOfOthers(string key)
    {
        var state = Fill(500);
        Put(state, "2");
        var tables = Complete(state.BeginFlush());
        var request = new ScanRequest(NamespaceId.Default, default, Make.Value(key), Make.Value(key + '\0')) { Moment = ReadMoment.At(new Revision(10)) };
        List<PackedRecord> page = [];

        state.ReadPage(request, page);

        Assert.Equal(1UL, (ulong)Assert.Single(page).Version);
        Assert.InRange(tables.Visited, 0, 10);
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

    [Fact, Trait("Category", "Unit")]
    public void HeadOfAQueue_IsFoundWithoutPassingTheSameRemovalsAgain()
    {
        var state = Fill(500);
        var (tables, earlier) = (Complete(state.BeginFlush()), state.Freeze());
        while (state.Records.After(null).FirstOrDefault() is { IsValid: true } head)
        {
            state.Apply(new TransactionCommand(Start, default, Transaction.Of(Operation.Delete(head.DetachedKey))));
        }

        Assert.InRange(tables.Visited, 500, 500 * 12);
        Assert.Equal(500, earlier.Records.After(null).Count());
    }

    [Fact, Trait("Category", "Unit")]
    public void TopOfAStack_IsFoundWithoutPassingTheSameRemovalsAgain()
    {
        var (state, scan) = (Fill(500), new ScanRequest(NamespaceId.Default) { IsDescending = true });
        var (tables, earlier) = (Complete(state.BeginFlush()), state.Freeze());
        while (state.Records.Range(scan).FirstOrDefault() is { IsValid: true } top)
        {
            state.Apply(new TransactionCommand(Start, default, Transaction.Of(Operation.Delete(top.DetachedKey))));
        }

        Assert.InRange(tables.Visited, 500, 500 * 12);
        Assert.Equal((0, 500), (state.Records.Count, earlier.Records.Range(scan).Count()));
    }

    [Fact, Trait("Category", "Property")]
    public void SweepsRunsAndGaps_NeverShowInAResult() => Seeds.ForEach(10, seed =>
    {
        var (random, expected, state, flush) = (new TestRandom(seed), Fill(200), Fill(200), default(StateFlush));
        Complete(state.BeginFlush()).LoadBytes = random.Below(3) * 400;
        var level = new RaiseFeatureLevelCommand(Start, seed % 2 == 0 ? FeatureLevels.Tables : FeatureLevels.Growth);
        expected.Apply(level);
        state.Apply(level);
        for (var i = 0; i < 150; i++)
        {
            var command = new TransactionCommand(Start + TimeSpan.FromMilliseconds(50 * i), default, NextBulkChange(random));
            state.Tables.IsOverrun = random.Chance(20);
            state.Fork().Apply(new TransactionCommand(Start, default, NextBulkChange(random)));
            Assert.Equal(Describe(expected, expected.Apply(command)), Describe(state, state.Apply(command)));
            if (random.Chance(30))
            {
                _ = flush is not null && random.Chance(80) ? Complete(flush) : null;
                flush = state.BeginFlush();
            }

            if (random.Chance(10))
            {
                Assert.Equal(HashHalves(expected), HashHalves(state));
                Assert.Equal(HashHalves(expected), HashHalves(state, parentKeepsTables: true));
            }

            var range = NextRange(random);
            Assert.Equal(expected.Records.CountIn(range), state.Records.CountIn(range));
            Assert.Equal(expected.Records.Range(range), state.Records.Range(range));
            var descending = new ScanRequest(range.Namespace, default, range.Start, range.End) { IsDescending = true };
            Assert.Equal(expected.Records.Range(range).Reverse(), state.Records.Range(descending));
            Assert.Equal(StateHash.Compute(expected.TakeView()), StateHash.Compute(state.TakeView()));
        }
    });

    [Fact, Trait("Category", "Property")]
    public void HeadsOfPreviousRecords_NeverShowInAResult() => Seeds.ForEach(10, seed =>
    {
        var (random, limits) = (new TestRandom(seed), BucketLimits.Default with { MaxHistoryEvents = seed % 2 == 0 ? 30 : 1000 });
        var (expected, state, flush) = (Fill(200, limits, FeatureLevels.Supported), Fill(200, limits, FeatureLevels.Supported), default(StateFlush));
        Complete(state.BeginFlush()).LoadBytes = random.Below(3) * 400;
        for (var i = 0; i < 200; i++)
        {
            var transaction = random.Chance(10) ? NextBulkChange(random) : new([], [.. Enumerable.Range(0, 1 + random.Below(3)).Select(NextPut)]);
            var command = new TransactionCommand(Start + TimeSpan.FromMilliseconds(20 * i), default, transaction);
            var plan = state.PlanReads(CommandCodec.Encode(command));
            plan.Read?.Invoke();
            plan.Lookups?.Offer();
            Assert.Equal(Describe(expected, expected.Apply(command)), Describe(state, state.Apply(command)));
            if (random.Chance(8))
            {
                flush = flush is not null && random.Chance(80) ? flush : null;
                flush?.Source.Complete(flush, new ListTables(flush.ToTableFlush()).TakeFirstPin());
                flush = state.BeginFlush();
            }

            if (i == 150)
            {
                Array.ForEach([expected, state], each => each.KeepEvicted(Start, long.MaxValue));
            }

            if (random.Chance(10))
            {
                Assert.Equal(HashHalves(expected), HashHalves(state, parentKeepsTables: random.Chance(50)));
                Assert.Equal(Encode(expected.TakeView()), Encode(state.TakeView()));
                var revision = new Revision(expected.Revision.Value - (ulong)random.Below(60));
                Assert.Equal(Read(expected, revision), Read(state.Freeze(), revision));
                var range = NextRange(random);
                Assert.Equal(Watch(expected, revision, range), Watch(state, revision, range));
            }
        }

        Operation NextPut(int step) => Operation.Put(
            Make.Key($"{(3 * random.Below(70)) + step}"), Enumerable.Repeat((byte)random.Below(256), random.Below(40)).ToArray(),
            expiry: random.Chance(20) ? Expiry.After(TimeSpan.FromSeconds(2)) : default);

        static IEnumerable<string> Watch(BucketState state, Revision from, KeyRange range) =>
            HistoryReader.Read(state, default, new HistoryRequest(range, from, Waits: false, MonotonicTime.Never)).Changes
                .SelectMany(static revision => revision.Changes).Select(static change => $"{change.Key} {ValueOf(change.Record)} {ValueOf(change.Previous)}");

        static string ValueOf(StoreRecord? record) => Convert.ToHexString((record?.Value ?? default).Span);
    });

    [Fact, Trait("Category", "Unit")]
    public void SeparatedValues_AreReadOnlyForThoseWhoGetThem()
    {
        var state = Fill(100, level: FeatureLevels.Supported);
        var (first, before) = (Complete(state.BeginFlush()), state.Revision);
        Array.ForEach([.. Enumerable.Range(0, 100)], number => Put(state, $"{number}"));
        var second = Complete(state.BeginFlush());
        Assert.Equal((0, 0), (first.ValueReads, second.ValueReads));

        var key = KeyRange.Of(Make.Key("7"));
        var change = HistoryReader.Read(state, default, new HistoryRequest(key, before.Next, Waits: false, MonotonicTime.Never)).Changes.Single().Changes[0];
        Assert.Equal((100, 100, 1), (change.Record!.Value.Length, change.Previous!.Value.Length, second.ValueReads));

        List<PackedRecord> page = [];
        state.ReadPage(new ScanRequest(key.Namespace, default, key.Start, key.End).WithMoment(ReadMoment.At(before)), page);
        Assert.Equal((1UL, 100), (page.Single().Version, page.Single().ValueBytes));
        Assert.InRange(second.ValueReads, 2, 3);
    }

    [Fact, Trait("Category", "Unit")]
    public void EvictedHeads_AreReadOnlyWhenAWatchNeedsThem()
    {
        var state = Fill(100, BucketLimits.Default with { MaxHistoryEvents = 10 }, FeatureLevels.Supported);
        var (tables, first) = (Complete(state.BeginFlush()), state.Revision.Next);
        Array.ForEach([.. Enumerable.Range(0, 10)], number => Put(state, $"{number}"));
        state.KeepEvicted(Start, long.MaxValue);
        Array.ForEach([.. Enumerable.Range(100, 10)], number => Put(state, $"{number}"));
        var flush = state.BeginFlush();
        state.Tables.Complete(flush, new ListTables(flush.ToTableFlush()).TakeFirstPin());
        Assert.Equal(0, tables.ValueReads);

        Assert.Equal(10, state.Evicted!.Current.From(first).Count(static change => change.Previous is { Version: 1, ValueBytes: 100 }));
        state.KeepEvicted(Start + (2 * EvictedChanges.Lifetime), long.MaxValue);
        Assert.Equal(0, tables.Pins);
    }

    [Fact, Trait("Category", "Unit")]
    public void Values_StayInline_WhileAnEarlierReleaseMayReturn()
    {
        Assert.Null(Fill(1, level: FeatureLevels.Oldest).BeginFlush().ToTableFlush().FindParts);
        Assert.NotNull(Fill(1, level: FeatureLevels.SeparatedValues).BeginFlush().ToTableFlush().FindParts);
    }

    [Fact, Trait("Category", "Unit")]
    public void EvictedRun_KeepsItsTables_UntilItExpires()
    {
        var state = Fill(100, BucketLimits.Default with { MaxHistoryEvents = 10 });
        var tables = Complete(state.BeginFlush());
        tables.LoadBytes = 0;
        state.KeepEvicted(Start, long.MaxValue);
        state.Apply(new TransactionCommand(Start, default, Transaction.Of(Operation.DeleteRange(KeyRange.OfPrefix("")))));
        var flush = state.BeginFlush();
        state.Tables.Complete(flush, new ListTables(flush.ToTableFlush()).TakeFirstPin());

        Assert.Equal(100, state.Evicted!.Current.From(state.Revision).Count(static change => change.Previous.ValueBytes == 100));
        state.KeepEvicted(Start + (2 * EvictedChanges.Lifetime), long.MaxValue);
        Assert.Equal(0, tables.Pins);
    }

    /// <summary>Splits a copy of a state, and returns the hashes of the halves after their first flush.</summary>
    private static (ulong Parent, ulong Child) HashHalves(BucketState state, bool parentKeepsTables = false)
    {
        var (kept, moved) = HistoryShare.Of(state, default);
        var (parent, child) = new StateSplit(state, default).Run(default, Divide(kept), Divide(moved));
        return (Hash(parent), Hash(child));

        TableHalf? Divide(HistoryShare share)
        {
            var half = state.HasTables ? new TableHalf(default(HashRange).Child, share) : null;
            var (tables, totals) = (state.Tables.Current!, state.Tables.Totals);
            var flush = parentKeepsTables && share == kept ? half?.ToRemovals(tables, totals) : half?.ToTableFlush(tables, totals, state.FeatureLevel);
            half?.Pin = new ListTables(flush!).TakeFirstPin();
            return half;
        }

        static ulong Hash(BucketState half)
        {
            var flush = half.BeginFlush();
            half.Tables.Complete(flush, new ListTables(flush.ToTableFlush()).TakeFirstPin());
            return StateHash.Compute(half.TakeView());
        }
    }

    private static KeyRange NextRange(TestRandom random) => KeyRange.Between($"{random.Below(5)}", $"{random.Below(10)}5");

    private static Transaction NextBulkChange(TestRandom random)
    {
        var lease = LocalLease.IdOf(1 + random.Below(2));
        var terms = new LocalLease(TimeSpan.FromHours(1), random.Chance(50) ? LeaseEnd.Release : LeaseEnd.Delete, TimeSpan.FromSeconds(random.Below(2)));
        return random.Below(10) switch
        {
            < 3 => Transaction.Of(terms.Grant(lease, 1)),
            3 => Transaction.Of(Operation.Delete(lease.Key)),
            4 => new(new OrderedTransaction([NextPut(), OrderedStep.Delete(NextRange(random)), NextPut(), OrderedStep.Delete(NextRange(random), true)])),
            _ => new(new OrderedTransaction([.. Enumerable.Range(0, 30).Select(_ => NextPut())])),
        };

        OrderedStep NextPut() => OrderedStep.Put(
            Operation.Put(
                Make.Key($"{random.Below(400)}"), new byte[random.Below(400)], expiry: random.Chance(40) ? Expiry.After(TimeSpan.FromSeconds(2)) : default,
                owner: random.Chance(60) ? lease.Owner : null),
            PutOptions.None, 0);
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
            (state.Tables.Current as ListTables)?.LoadBytes = seed % 4 == 0 ? 256 * 1024 : random.Below(3) * 150;
            (state.Tables.Current as ListTables)?.IsCached = i % 3 == 0;
            var plan = state.PlanReads(CommandCodec.Encode(command));
            plan.Read?.Invoke();

            // The results are not withdrawn, because they must stay true for later commands.
            plan.Lookups?.Offer();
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
        Assert.True(flush.Source.IsFlushDue || flush.Basis is null or ListTables { Pins: 0 }, "Only runs may keep the earlier tables.");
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

    internal static byte[] Encode(BucketView view, bool isResidentOnly = false)
    {
        var bytes = new byte[StateEncoder.Measure(view) + 1];
        var length = new StateEncoder(view, isResidentOnly).Write(bytes);
        Assert.True(isResidentOnly || length == bytes.Length - 1, "The measured length must be exact.");
        return bytes[..length];
    }

    private static string Describe(BucketState state, ApplyResult applied)
    {
        var result = applied.Write ?? applied.Vote?.Result ?? applied.Outcome?.Result;
        var events = applied.Events.ToArray().SelectMany(static slot => slot.Run?.Read() ?? [slot]).OrderBy(static change => change.IsSilent)
            .Select(change => $"{change.Kind} {Hex(change.Record)} {Hex(change.Complete(state.Tables.Current).Previous)}");
        return $"{(result?.Ordered is null ? AnswerText.Of(result) : OrderedText.Of(result))} {string.Join(',', events)} {state.NextDueTime} "
            + Convert.ToHexString(state.Tables.Totals.Encode());
    }

    private static List<string> Read(BucketState state, Revision revision)
    {
        List<PackedRecord> records = [];
        ReadMoment[] moments = [default, ReadMoment.At(revision), ReadMoment.At(state.AppliedTime + TimeSpan.FromSeconds(-2)), PastReader.AllKnownDeletions];
        Array.ForEach(moments, moment => DescendingPages.AssertReversed(state, moment, limit: 40));
        var pages = moments
            .Select(moment => state.ReadPage(new ScanRequest(NamespaceId.Default) { IncludeTotals = true }.WithMoment(moment), records)).ToList();
        var leases = OrderedGenerator.Leases.Select(lease => Convert.ToHexString((state.DescribeLease(lease)?.Value ?? default).Span));
        return [.. pages.Select(static page => $"{page.Status} {page.Revision} {page.Oldest} {page.Totals}"), .. records.Select(Hex), .. leases];
    }

    private static string Hex(PackedRecord record) => Convert.ToHexString(record.Bytes.Span);

    private static BucketState Fill(int count, BucketLimits? limits = null, ushort level = FeatureLevels.Tables)
    {
        var state = BucketState.Create(limits ?? BucketLimits.Default);
        state.Apply(new RaiseFeatureLevelCommand(Start, level));
        for (var i = 0; i < count; i++)
        {
            Put(state, $"{i}");
        }

        return state;
    }

    private static void Put(BucketState state, string key) => state.Apply(
        new TransactionCommand(Start, default, Transaction.Of(Operation.Put(Make.Key(key), new byte[100], expiry: Expiry.After(TimeSpan.FromSeconds(5))))));
}
