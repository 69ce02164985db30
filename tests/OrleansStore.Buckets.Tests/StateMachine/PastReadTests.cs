using System.Globalization;
using System.Text;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.StateMachine;

/// <summary>Reads at earlier revisions and times, and of what was deleted since.</summary>
[Trait("Category", "Unit")]
public sealed class PastReadTests
{
    // Whatever happened since, a page shows what was there, or says that nobody knows any more.
    [Theory]
    [InlineData(10_000)]
    [InlineData(60)]
    public void Page_ShowsTheRecordsAsTheyWere_AtEveryRevisionAndTime(int maxHistoryEvents)
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var random = new TestRandom(seed);
            var state = Create(new BucketLimits { MaxHistoryEvents = maxHistoryEvents });
            var shown = new SortedDictionary<ulong, (long Time, string Records)> { [0] = (-1, "") };
            var clock = 0L;
            for (var i = 0; i < 200; i++)
            {
                clock += random.Below(3);
                var operations = Enumerable.Range(0, 1 + random.Below(3)).Select(_ => Make.Key($"k{random.Below(8)}")).Distinct()
                    .Select(key => random.Chance(40) ? Operation.Delete(key) : Operation.Put(
                        key, Make.Value($"{i}"), expiry: random.Chance(20) ? Expiry.After(TimeSpan.FromMilliseconds(1 + random.Below(9))) : Expiry.Never));
                state.Write(clock, new Transaction([], [.. operations]));
                shown.TryAdd(state.Revision.Value, (clock, Describe(state, default)));
            }

            var unknown = 0;
            foreach (var (revision, (time, records)) in shown.Skip(1))
            {
                var atRevision = Describe(state, ReadMoment.At(new Revision(revision)));
                Assert.True(atRevision == records || (atRevision == "Compacted" && revision < state.CompactedRevision.Value),
                    $"seed {seed}, revision {revision}: {atRevision}, and was {records}");
                Assert.True(atRevision == "Compacted" || DescribeEachKey(state, new Revision(revision)) == records, $"seed {seed}, revision {revision}");
                unknown += atRevision == "Compacted" ? 1 : 0;

                // Of several revisions at one time the last one counts.
                if (!shown.TryGetValue(revision + 1, out var next) || next.Time > time)
                {
                    var atTime = Describe(state, ReadMoment.At(Make.At(time)));
                    Assert.True(atTime == records || (atTime == "Compacted" && revision <= state.CompactedRevision.Value),
                        $"seed {seed}, time {time}: {atTime}, and was {records}");
                }
            }

            Assert.Equal(maxHistoryEvents < 100, unknown > 0);
            Assert.Equal(unknown > 0 ? "Compacted" : "", Describe(state, ReadMoment.At(Make.At(-1))));
        }
    }

    // The history has the last ten minutes, and the change before them: without that nobody could say how the records stood in between.
    [Fact]
    public void Page_ShowsEveryTimeOfTheLastTenMinutes_AndTheHistoryHasNoMore()
    {
        const long Minute = 60_000;
        var state = Create(BucketLimits.Default);
        for (var i = 0; i < 30; i++)
        {
            state.Put(i * Minute, "a", $"{i}");
        }

        Assert.Equal(11, state.HistoryCount);
        state.Put(38 * Minute, "a", "38");
        Assert.Equal(3, state.HistoryCount);
        state.Put(100 * Minute, "b", "100");
        Assert.Equal(2, state.HistoryCount);
        Assert.Equal(Describe(state, ReadMoment.At(Make.At(39 * Minute))), Describe(state, ReadMoment.At(Make.At(99 * Minute))));
        Assert.NotEqual("Compacted", Describe(state, ReadMoment.At(Make.At(90 * Minute))));
        Assert.Equal("Compacted", Describe(state, ReadMoment.At(Make.At(37 * Minute))));
    }

    [Fact]
    public void Pages_OfAnEarlierRevision_AreCutAsThoseOfNow()
    {
        var state = Create(BucketLimits.Default);
        for (var i = 0; i < 20; i++)
        {
            state.Put(0, $"k{i:D2}", "old");
        }

        var then = state.Revision;
        for (var i = 0; i < 20; i += 2)
        {
            state.Write(0, Transaction.Of(Operation.Delete(Make.Key($"k{i:D2}"))));
            state.Put(0, $"k{i:D2}x", "new");
        }

        var (keys, start) = (new List<string>(), default(ReadOnlyMemory<byte>));
        for (var isLast = false; !isLast;)
        {
            var page = new List<PackedRecord>();
            var read = state.ReadPage(new ScanRequest(NamespaceId.Default, Make.Value("k"), start, limit: 7) { Moment = ReadMoment.At(then) }, page);
            Assert.Equal((ReadStatus.Found, then), (read.Status, read.Revision));
            Assert.InRange(page.Count, 1, 7);
            keys.AddRange(page.Select(record => Encoding.ASCII.GetString(record.Key.Span)));
            (isLast, start) = (read.Next is null, read.Next ?? default);
        }

        Assert.Equal(Enumerable.Range(0, 20).Select(i => $"k{i:D2}"), keys);
    }

    [Fact]
    public void Deleted_AreThoseThatAreGone_AsTheyWereWhenSomebodyDeletedThem()
    {
        var state = Create(BucketLimits.Default);
        state.Put(0, "early", "1");
        state.Put(0, "twice", "1");
        state.Put(0, "back", "1");
        state.Write(0, Transaction.Of(Make.Put("ends", "1", Expiry.After(TimeSpan.FromMilliseconds(12)))));
        Delete(5, "early");
        state.Put(11, "twice", "2");
        Delete(12, "twice");
        state.Put(13, "twice", "3");
        state.Put(13, "made later", "1");
        Delete(14, "twice");
        Delete(14, "made later");
        Delete(14, "back");
        state.Put(15, "back", "2");

        Assert.Equal("made later=1 twice=3", Describe(state, ReadMoment.DeletedSince(Make.At(10))));
        Assert.Equal("early=1 made later=1 twice=3", Describe(state, ReadMoment.DeletedSince(Make.At(0))));
        Assert.Equal("", Describe(state, ReadMoment.DeletedSince(Make.At(14))));

        void Delete(long at, string key) => state.Write(at, Transaction.Of(Operation.Delete(Make.Key(key))));
    }

    [Fact]
    public void Past_IsNotKnown_WhereTheHistoryEndsOrHasNoRecordsBefore()
    {
        var state = BucketState.Create(new BucketLimits { MaxHistoryEvents = 3 });
        state.Put(1, "a", "1");
        state.Put(2, "a", "2");
        state.Apply(new RaiseFeatureLevelCommand(Make.At(3), FeatureLevels.Coordination));
        state.Put(4, "a", "3");

        // The record before the second change is not known: the first release did not keep it.
        Assert.Equal((ReadStatus.Compacted, 2UL, Make.At(2)), Read(ReadMoment.At(new Revision(1))));
        Assert.Equal((ReadStatus.Compacted, 2UL, Make.At(2)), Read(ReadMoment.At(Make.At(1))));
        Assert.Equal("a=2", Describe(state, ReadMoment.At(new Revision(2))));
        Assert.Equal(ReadStatus.NotReached, Read(ReadMoment.At(new Revision(4))).Status);

        state.Put(5, "a", "4");
        state.Put(6, "a", "5");
        Assert.Equal((ReadStatus.Compacted, 2UL, Make.At(4)), Read(ReadMoment.At(Make.At(3))));
        Assert.Equal("a=2", Describe(state, ReadMoment.At(new Revision(2))));

        (ReadStatus Status, ulong Revision, WallTime Time) Read(ReadMoment moment)
        {
            var read = state.ReadPage(new ScanRequest(NamespaceId.Default) { Moment = moment }, []);
            return (read.Status, read.Oldest.Revision.Value, read.Oldest.Time);
        }
    }

    // Of a record that is overwritten again and again each value is kept once, also by a replica that was sent a snapshot.
    [Fact]
    public void Events_ShareTheirRecords_AfterASnapshotToo()
    {
        var state = Create(BucketLimits.Default);
        for (var i = 0; i < 5; i++)
        {
            state.Put(i, "a", new string('v', 100 + i));
        }

        foreach (var each in new[] { state, Make.Decode(Make.Encode(state.TakeView())) })
        {
            List<History.ChangeEvent> events = [];
            each.ReadHistory(new Revision(1), 100, events);
            Assert.Equal(5, events.Count);
            for (var i = 1; i < events.Count; i++)
            {
                Assert.True(events[i].Previous.Bytes.Equals(events[i - 1].Record.Bytes), "the record before is another copy of the bytes");
            }
        }
    }

    private static BucketState Create(BucketLimits limits)
    {
        var state = BucketState.Create(limits);
        state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Coordination));
        return state;
    }

    private static string DescribeEachKey(BucketState state, Revision revision) => string.Join(
        ' ', Enumerable.Range(0, 8).Select(number => Describe(state, ReadMoment.At(revision), $"k{number}")).Where(static text => text.Length > 0));

    private static string Describe(BucketState state, ReadMoment moment, string? key = null)
    {
        var page = new List<PackedRecord>();
        var (start, end) = key is null ? default : (Make.Value(key), Make.Value(key + '\0'));
        var read = state.ReadPage(new ScanRequest(NamespaceId.Default, default, start, end, limit: 1000) { Moment = moment }, page);
        return read.Status != ReadStatus.Found
            ? read.Status.ToString()
            : string.Join(' ', page.Select(record =>
                string.Create(CultureInfo.InvariantCulture, $"{Encoding.ASCII.GetString(record.Key.Span)}={Encoding.ASCII.GetString(record.Value.Span)}")));
    }
}
