using System.Text.Json;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Buckets.Restores;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Tables;
using OrleansStore.Indexes;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Tests.Indexes;

/// <summary>Removes documents with many index entries, by every cause.</summary>
public sealed class BoundedRemovalTests
{
    private const int Documents = 18;
    private const int EntriesEach = IndexLimits.MaxIndexes * IndexLimits.MaxEntries;
    private const long Due = 60_000;

    private static readonly LeaseId Lease = new(7);
    private static readonly StoreKey Prefix = Make.Key("pages/@doc/");
    private static readonly KeyRange All = KeyRange.Of(NamespaceId.Default, Prefix.Bytes);

    public static TheoryData<string> DividedCauses => ["expiry", "lease", "prefix", "restore"];

    public static TheoryData<string> AtomicCauses => ["deletes", "overwrites", "range", "ordered range"];

    [Theory, MemberData(nameof(DividedCauses))]
    public void Removal_ContinuesInLaterCommands(string cause)
    {
        var state = Fill(FeatureLevels.BoundedWork);
        for (var commands = 0; EntriesOf(state) is > 0 and var before; commands++)
        {
            state.Apply(cause == "lease" && commands > 0 ? new AdvanceTimeCommand(Make.At(1)) : CommandOf(cause));
            Assert.InRange(before - EntriesOf(state), 1, 4 * EntriesEach);
            Assert.Equal(state.Records.CountIn(All) * EntriesEach, EntriesOf(state));
        }
    }

    [Theory, MemberData(nameof(AtomicCauses))]
    public void Write_IsRefused_IfItRemovesTooManyEntries(string cause)
    {
        var state = Fill(FeatureLevels.BoundedWork);

        var refused = state.Apply(CommandOf(cause)).Write!;

        Assert.Equal((WriteStatus.InvalidDocument, Documents * EntriesEach), (refused.Status, EntriesOf(state)));
        Assert.Contains("may remove 50000 index entries", IndexRefusal.Describe(refused), StringComparison.Ordinal);
        Assert.Equal(WriteStatus.Applied, state.Write(1, ForEach(IndexLimits.FewDocuments, static key => Operation.Delete(key))).Status);
    }

    [Theory, InlineData("expiry"), InlineData("lease"), InlineData("deletes"), InlineData("ordered range")]
    public void CommandOfLevel9_RemovesEverything_WithLittleMemory(string cause)
    {
        var (expected, state) = (Fill(FeatureLevels.Indexes), Fill(FeatureLevels.Indexes));
        var (history, totals, tables) = (HistoryShare.Of(state, default), state.Tables.Totals, Flush(state));
        TableHalf[] halves = [new(default(HashRange).Child, history.Kept), new(default(HashRange).Child, history.Moved)];
        Array.ForEach(halves, half => half.Pin = new ListTables(half.ToTableFlush(tables, totals, state.FeatureLevel)).TakeFirstPin());

        Assert.All([expected, state], each => each.Apply(CommandOf(cause)));

        Assert.Equal(0, EntriesOf(state));
        Assert.InRange(state.Tables.FlushableBytes, 0, 2 * IndexLimits.MaxStepWork);
        Assert.All([expected, state], static each => each.Write(Due, Transaction.Of(Put(Documents - 1))));
        Assert.Equal(Describe(expected), Describe(state));
        Assert.Equal(Describe(Split(expected)), Describe(Split(state, halves[0], halves[1])));
        Flush(state);
        Assert.Equal(Describe(expected), Describe(state));
    }

    [Fact]
    public void EndedLease_AcceptsNoRecord_AndLosesItsDocumentsInBothHalvesOfASplit()
    {
        var state = Fill(FeatureLevels.BoundedWork);
        state.Apply(CommandOf("lease"));

        Assert.Equal(WriteStatus.LeaseEnded, state.Write(1, Transaction.Of(Operation.Put(Make.Key("late"), default, owner: Lease.Owner))).Status);
        Assert.All(Split(state), static half =>
        {
            Assert.NotEqual(0, half.Records.CountIn(All));
            for (var i = 0; i < Documents; i++)
            {
                half.Apply(new AdvanceTimeCommand(Make.At(1)));
            }

            Assert.Equal((0, null), (EntriesOf(half), half.NextDueTime));
        });
    }

    [Theory]
    [InlineData("attributes.color", false)]
    [InlineData("zero", true)]
    public void LargeMember_IsReadOnce_BesideAnArray(string path, bool isNumber)
    {
        var attributes = JsonSerializer.Serialize(Enumerable.Range(0, 10_000).ToDictionary(static number => $"{number:D5}", static _ => 0));
        var tags = JsonSerializer.Serialize(Enumerable.Range(0, IndexLimits.MaxEntries).Select(static number => $"t{number}"));
        using var document = JsonDocument.Parse($$"""{"tags":{{tags}},"attributes":{{attributes}},"zero":0.{{new string('0', 200_000)}}}""");
        IndexMember[] members = [new(["tags", IndexMember.Elements], ValueKind.Text), new([.. path.Split('.')], isNumber ? ValueKind.Number : ValueKind.Text)];

        Assert.All([members, members.Reverse().ToArray()], order =>
        {
            var values = new IndexValues(new IndexDefinition("both", [.. order], IsUnique: false, IgnoresCase: false));
            var before = GC.GetAllocatedBytesForCurrentThread();
            Assert.Equal(IndexLimits.MaxEntries, values.Of(document.RootElement, out _).Count);
            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4 << 20);
        });
    }

    private static BucketCommand CommandOf(string cause) => cause == "expiry" ? new AdvanceTimeCommand(Make.At(Due)) : new TransactionCommand(
        Make.At(1),
        default,
        cause switch
        {
            "lease" => Transaction.Of(Operation.Delete(Lease.Key)),
            "prefix" => Transaction.Of(Operation.DeleteRange(Prefix)),
            "restore" => RestoreStep.Begin(new Epoch(2), Revision.None, replaces: true).ToTransaction(),
            "deletes" => ForEach(Documents, static key => Operation.Delete(key)),
            "overwrites" => ForEach(Documents, static key => Operation.Put(key, "{}"u8.ToArray())),
            "range" => Transaction.Of(Operation.DeleteRange(All)),
            _ => new Transaction(new OrderedTransaction([OrderedStep.Delete(All)])),
        });

    private static Transaction ForEach(int count, Func<StoreKey, Operation> step) => new([], [.. Enumerable.Range(0, count).Select(KeyOf).Select(step)]);

    private static StoreKey KeyOf(int number) => Make.Key($"pages/@doc/{number}");

    private static int EntriesOf(BucketState state) => state.Records.CountIn(IndexKeys.AllOf(IndexRecord.Entry));

    private static Operation Put(int number, Expiry expiry = default, RecordOwner? owner = null) => Operation.Put(
        KeyOf(number), JsonSerializer.SerializeToUtf8Bytes(new { links = Enumerable.Range(0, IndexLimits.MaxEntries).Select(static link => $"{link}") }),
        expiry: expiry, owner: owner);

    private static BucketState Fill(ushort level)
    {
        var state = BucketState.Create(BucketLimits.Default);
        var schema = new CollectionSchema([.. Enumerable.Range(0, IndexLimits.MaxIndexes).Select(static number =>
            new IndexDefinition($"i{number}", [new IndexMember(["links", IndexMember.Elements], ValueKind.Text)], IsUnique: false, IgnoresCase: false))]);
        var name = "pages"u8.ToArray();
        state.Apply(new RaiseFeatureLevelCommand(Make.At(0), level));
        var collection = CollectionState.None.Follow(name, schema, Make.At(0), readsUnits: false);
        state.Write(0, new IndexStep.Install(name, CollectionCopy.Of(collection, default)).ToTransaction());
        state.Write(0, Transaction.Of(Operation.Grant(Lease, TimeSpan.FromHours(1))));
        for (var i = 0; i < Documents; i++)
        {
            state.Write(0, Transaction.Of(Put(i, Expiry.At(Make.At(Due)), Lease.Owner)));
        }

        Assert.Equal(Documents * EntriesEach, EntriesOf(state));
        return state;
    }

    private static ListTables Flush(BucketState state)
    {
        var flush = state.BeginFlush();
        var tables = new ListTables(flush.ToTableFlush());
        state.Tables.Complete(flush, tables.TakeFirstPin());
        return tables;
    }

    private static BucketState[] Split(BucketState state, TableHalf? kept = null, TableHalf? moved = null)
    {
        var (parent, child) = new StateSplit(state, default).Run(default, kept, moved);
        return [parent, child];
    }

    private static string[] Describe(params BucketState[] states) =>
        Array.ConvertAll(states, static state => $"{state.GetStatistics()} {EntriesOf(state)} {StateHash.Compute(state.TakeView())}");
}
