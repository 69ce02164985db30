using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Queues;
using OrleansStore.Buckets.Replicas.Requests;
using OrleansStore.Buckets.Restores;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Ordered;
using OrleansStore.Buckets.Tests.StateMachine;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Tests.Tables;

/// <summary>Runs the worst case of every command and query on a state in tables. The tests run alone, because they measure the heap.</summary>
[Collection(nameof(BoundedMemoryTests)), CollectionDefinition(nameof(BoundedMemoryTests), DisableParallelization = true)]
[Trait("Category", "Virtual")]
public sealed class BoundedMemoryTests
{
    private const long MaxBytes = 14 << 20;

    private static readonly WallTime Now = new(1_000_000);
    private static readonly WallTime Late = Now + TimeSpan.FromMinutes(1);
    private static readonly LeaseId Lease = LocalLease.IdOf(1);
    private static readonly KeyRange All = KeyRange.OfPrefix("k");
    private static readonly KeyRange Sessions = new(NamespaceId.Fronts);
    private static readonly StoreKey Prefix = Make.Key("k");
    private static readonly StoreKey[] Keys = [.. Enumerable.Range(0, 128).Select(KeyOf)];
    private static readonly Transaction DeleteAll = Transaction.Of(Operation.DeleteRange(All));
    private static readonly PartId Part = new(Now, 1);
    private static readonly Epoch Restore = new(5);

    private static readonly Row[] Rows =
    [
        new("expiry", [CommandKind.AdvanceTime], state => Apply(state, new AdvanceTimeCommand(Late))),
        new("settings", [CommandKind.RaiseFeatureLevel, CommandKind.SetPolicy, CommandKind.SetStateless], state => Apply(
            state, new RaiseFeatureLevelCommand(Late, FeatureLevels.Growth), Policy(64 << 10), StatelessMembers.None.ToCommand(Late))),
        new("trim", [CommandKind.TrimHistory], state => Apply(state, new TrimHistoryCommand(Late))),
        new("history dropped", [CommandKind.DropHistory], state => Apply(state, new DropHistoryCommand(Late))),
        new("outcome", [CommandKind.SettleOutcome, typeof(OutcomeRequest)], state => Apply(state, new SettleOutcomeCommand(Late, RequestId.ForKey("a"), null))),
        new("overwrites", [CommandKind.Transaction, OperationKind.Put, typeof(WriteRequest)], state => ForKeys(state, key => Operation.Put(key, default))),
        new("deletes", [OperationKind.Delete], state => ForKeys(state, Operation.Delete)),
        new("gets", [OperationKind.Get, typeof(ReadRequest), typeof(ReadBehind)], state => ForKeys(state, Operation.Get)),
        new("increments", [OperationKind.Increment], state => ForKeys(state, key => Operation.Increment(key))),
        new("pages deleted", [OperationKind.DeleteRange], state => ForKeys(state, key => Operation.DeleteRange(key))),
        new("lock", [OperationKind.Lock], state => Write(state, Transaction.Of(Operation.Lock(new LockToken(Prefix, default, 1), TimeSpan.FromSeconds(5))))),
        new("range deleted", [CommandKind.ExtendedTransaction], state => Write(state, DeleteAll)),
        new("range read", [OperationKind.GetRange], state => Write(
            state, new([Guard.CompareRange(All, CompareOperator.NotEqual, new byte[1])], [Operation.CountRange(All), Operation.GetRange(All, 1000)]))),
        new("range deleted across buckets", [CommandKind.Prepare, CommandKind.Resolve, typeof(PartRequest)], state =>
            Apply(state, Prepare(), new ResolveCommand(Now, Part, PartVerdict.Commit))),
        new("lease ended", [OrderedStepKind.EndLease], state => Run(state, OrderedStep.EndLease(Lease))),
        new("lease released", [OrderedStepKind.EndLeasesOf], state => Grant(state, LeaseEnd.Release) + Run(state, OrderedStep.EndLeasesOf(Sessions))),
        new("lease described", [], state => $"{state.DescribeLease(Lease)!.ValueBytes}"),
        new("ordered overwrites", [CommandKind.OrderedTransaction], state => Run(state, [.. Keys.Select(key => OrderedStep.Put(key, default))])),
        new("values kept", [OrderedStepKind.Put], state => Apply(state, new RaiseFeatureLevelCommand(Now, FeatureLevels.Growth))
            + Run(state, [.. Keys.Select(key => OrderedStep.Put(Operation.Put(key, default), PutOptions.KeepValue, 0))])),
        new("previous returned", [OrderedStepKind.Delete], state => Run(state, OrderedStep.Delete(All, returnsPrevious: true))),
        new("steps after a deletion", [OrderedStepKind.If, OrderedStepKind.Check], state => Run(
            state, OrderedStep.If([], [OrderedStep.Delete(All), OrderedStep.Put(Keys[1], default)], []),
            OrderedStep.Check(StepCondition.Count(All, CompareOperator.Equal, 1)))),
        new("all read", [OrderedStepKind.Read], state => Run(state, OrderedStep.Read(All))),
        new("keys read", [], state => Run(state, OrderedStep.Read(All, new() { KeysOnly = true, Descending = true, Limit = 200 }))),
        new("sorted by value", [], state => Run(state, OrderedStep.Read(All, new() { KeysOnly = true, OrderBy = RangeOrder.Value, Limit = 200 }))),
        new("past read", [], state => Run(state, OrderedStep.Read(All, new() { AtRevision = Delete(state), KeysOnly = true, Limit = 200 }))),
        new("retry", [], state => Retry(state) + Delete(state) + Retry(state)),
        new("compaction", [OrderedStepKind.Compact], state => Run(state, OrderedStep.Compact(state.Revision))),
        new("lift", [OrderedStepKind.LiftRevision], state => Run(state, OrderedStep.LiftRevision(new Revision(1_000_000)))),
        new("restore", [RestoreAction.Begin, RestoreAction.Load, RestoreAction.FindFile, RestoreAction.Finish], state => string.Concat(
            Enum.GetValues<RestoreAction>().Select(action => Write(state, new RestoreStep(action, Restore, new byte[8]).ToTransaction())))),
        new("restore in place", [RestoreAction.Replace], state => Apply(state, new RaiseFeatureLevelCommand(Now, FeatureLevels.Replacement))
            + Write(state, RestoreStep.Begin(Restore, Revision.None, replaces: true).ToTransaction())),
        new("restore aborted", [RestoreAction.Abort], state => Write(state, new RestoreStep(RestoreAction.Abort, Restore, default).ToTransaction()))
        {
            IsRestoring = true,
        },
        new("repeated query", [typeof(QueryRequest)], state => AnswerText.Of(state.Query(Transaction.Of(Operation.Get(Prefix)), new Revision(1)))),
        new("page of keys", [typeof(PageRequest)], state => Page(state, default)),
        new("page of the past", [], state => Page(state, ReadMoment.At(Delete(state)))),
        new("page of deletions", [], state => Delete(state) + Page(state, PastReader.AllKnownDeletions)),
        new("watch", [typeof(HistoryRequest)], state => Apply(state, Policy(64 << 10)) + Watch(state, Delete(state).Next)),
        new("backup", [typeof(CutRequest)], state => Apply(state, Prepare()) + BackUp(state, []) + BackUp(state, [Part])),
        new("split", [CommandKind.Split], state => Delete(state) + Split(state)),
    ];

    // The halves of the tables stand for files, so they are written before the heap is measured.
    private static TableHalf[] _halves = [];

    private static HashRange Whole => default;

    [Fact, Trait("Category", "Unit")]
    public void EveryKindOfCommandAndQuery_HasARow()
    {
        Type[] enums = [typeof(CommandKind), typeof(OperationKind), typeof(OrderedStepKind), typeof(RestoreAction)];
        var requests = typeof(BucketRequest).Assembly.GetTypes().Where(static type => type.IsSubclassOf(typeof(BucketRequest)));
        Assert.Empty(enums.SelectMany(static type => Enum.GetValues(type).Cast<object>()).Concat(requests).Except(Rows.SelectMany(static row => row.Kinds)));
    }

    [Theory, Trait("Category", "Slow")]
    [InlineData(128, 200_000)]
    [InlineData(20_480, 8)]
    public void EveryRow_NeedsLittleMemory_AndHasTheResultOfAStateInMemory(int count, int valueBytes)
    {
        List<string> excesses = [];
        foreach (var rows in Rows.GroupBy(static row => row.IsRestoring))
        {
            var filled = rows.Key ? Load(count, valueBytes) : Fill(count, valueBytes);
            var (flush, history) = (filled.BeginFlush(), HistoryShare.Of(filled, Whole));
            var (tables, whole) = (new ListTables(flush.ToTableFlush()), FlushTests.Encode(flush.View));
            _halves = [new(Whole.Child, history.Kept), new(Whole.Child, history.Moved)];
            Array.ForEach(_halves, half => half.Pin = new ListTables(half.ToTableFlush(tables, flush.View.Totals, flush.View.FeatureLevel)).TakeFirstPin());
            foreach (var row in rows)
            {
                var expected = Describe(row, Decode(whole));
                var state = Decode(FlushTests.Encode(flush.View, isResidentOnly: true));
                state.Tables.Attach(tables.TryPin()!, flush.View.Totals);
                var peak = Measure(tables, () => Assert.Equal(expected, Describe(row, state)));
                excesses.AddRange(peak > MaxBytes ? [$"{row.Name}: {peak >> 20} MiB"] : []);
                state.Tables.Release();
                Assert.Equal(1, tables.Pins);
            }
        }

        _halves = [];
        Assert.True(excesses.Count == 0, string.Join(", ", excesses));
    }

    [Fact, Trait("Category", "Unit")]
    public void Snapshot_WithALargeRevision_IsConvertedInPieces()
    {
        var (state, decoder) = (Fill(128, 1000), new StateDecoder());
        Delete(state);
        foreach (var piece in FlushTests.Encode(state.TakeView()).Chunk(10_000))
        {
            decoder.Append(piece);
            var flush = decoder.BeginFlush()!;
            flush.Source.Complete(flush, new ListTables(flush.ToTableFlush()).TakeFirstPin());
            Assert.Equal(0, flush.Source.FlushableBytes);
        }

        Assert.Equal(state.CurrentHistory.ListRevisions(), decoder.Complete().CurrentHistory.ListRevisions());
        Assert.Equal(StateHash.Compute(state.TakeView()), StateHash.Compute(decoder.Complete().TakeView()));
    }

    /// <summary>Returns the most live memory that the work has added at a read of the tables or at its end.</summary>
    private static long Measure(ListTables tables, Action work)
    {
        var (before, peak, sampledAt, step) = (LiveBytes(), 0L, GC.GetAllocatedBytesForCurrentThread(), 20L << 20);
        tables.OnRead = () =>
        {
            if (GC.GetAllocatedBytesForCurrentThread() - sampledAt > step)
            {
                (peak, sampledAt, step) = (Math.Max(peak, LiveBytes()), GC.GetAllocatedBytesForCurrentThread(), step * 5 / 4);
            }
        };
        work();
        tables.OnRead = null;
        return Math.Max(peak, LiveBytes()) - before;

        static long LiveBytes()
        {
            GC.Collect();
            return GC.GetGCMemoryInfo(GCKind.FullBlocking).PromotedBytes;
        }
    }

    private static string Describe(Row row, BucketState state)
    {
        state.Evicted = new EvictedChanges(state.CompactedRevision);
        state.Evicted.Trim(Now, state.HasTables ? MaxBytes / 4 : long.MaxValue);
        return $"{row.Name} {row.Run(state)} {StateHash.Compute(state.TakeView())}";
    }

    private static BucketState Decode(byte[] bytes)
    {
        var decoder = new StateDecoder();
        decoder.Append(bytes);
        return decoder.Complete();
    }

    private static BucketState Create()
    {
        var state = BucketState.Create(BucketLimits.Default);
        Apply(state, new RaiseFeatureLevelCommand(Now, FeatureLevels.Tables), Policy(1 << 30));
        return state;
    }

    private static BucketState Fill(int count, int valueBytes)
    {
        var state = Create();
        Grant(state, LeaseEnd.Delete);
        Write(state, Transaction.Of(Operation.Put(Sessions.FirstKey, default, owner: Lease.Owner)));
        for (var i = 0; i < count; i++)
        {
            var value = new byte[valueBytes];
            value[^1] = (byte)(i * 37 % 256);
            Write(state, Transaction.Of(Operation.Put(KeyOf(i), value, expiry: Expiry.At(Late), owner: Lease.Owner)));
        }

        Assert.Equal(count, state.Records.CountIn(All));
        return state;
    }

    private static BucketState Load(int count, int valueBytes)
    {
        var (state, first) = (Create(), new Revision(1));
        Write(state, RestoreStep.Begin(Restore, first).ToTransaction());
        for (var i = 0; i < count; i++)
        {
            var batch = new RecordBatch();
            batch.Add(Records.PackedRecord.Pack(Operation.Put(KeyOf(i), new byte[valueBytes]), first, first, 1, null).ToRecord());
            Write(state, new RestoreStep(RestoreAction.Load, Restore, batch.Bytes).ToTransaction());
        }

        Assert.Equal(count, state.Records.CountIn(All));
        return state;
    }

    private static StoreKey KeyOf(int number) => Make.Key($"k{number:D6}".PadRight(300, 'x'));

    private static SetPolicyCommand Policy(long historyBytes) => new(Now, new Epoch((ulong)(int.MaxValue - historyBytes)), default, default, historyBytes);

    private static PrepareCommand Prepare() =>
        new(Now, new TransactionPart(Part, [new Participant(new BucketId(5), Now)], TimeSpan.FromSeconds(1), Make.WithKey("part"), DeleteAll));

    private static string Apply(BucketState state, params BucketCommand[] commands) => string.Concat(commands
        .Select(command => state.Apply(command).Write).Select(static result => result?.Ordered is null ? AnswerText.Of(result) : OrderedText.Of(result))
        .Select(static text => text.GetHashCode(StringComparison.Ordinal)));

    private static string Write(BucketState state, Transaction transaction) => Apply(state, new TransactionCommand(Now, default, transaction));

    private static string ForKeys(BucketState state, Func<StoreKey, Operation> step) => Write(state, new Transaction([], [.. Keys.Select(step)]));

    private static string Run(BucketState state, params ImmutableArray<OrderedStep> steps) => Write(state, new Transaction(new OrderedTransaction(steps)));

    private static string Grant(BucketState state, LeaseEnd end) => Write(state, Transaction.Of(new LocalLease(TimeSpan.FromHours(1), end).Grant(Lease, 1)));

    private static string Retry(BucketState state) => Apply(state, new TransactionCommand(Now, Make.WithKey("a"), Transaction.Of(Operation.Get(Keys[^1]))));

    /// <summary>Deletes all records, and returns the last revision that had them.</summary>
    private static Revision Delete(BucketState state)
    {
        var before = state.Revision;
        Write(state, DeleteAll);
        Assert.Equal(0, state.Records.CountIn(All));
        return before;
    }

    private static string Page(BucketState state, ReadMoment moment)
    {
        var request = new ScanRequest(NamespaceId.Default, limit: 1000, includeValues: false) { IncludeTotals = true }.WithMoment(moment);
        var page = StateReader.ReadPage(request, state, default);
        Assert.NotEmpty(page.Records);
        return $"{page.Totals} {page.Records.Length} {page.Records[^1].Key} {page.Records[^1].ValueBytes}";
    }

    private static string Watch(BucketState state, Revision revision)
    {
        var (offset, bytes) = (0, 0L);
        do
        {
            var piece = HistoryReader.Read(state, default, new HistoryRequest(All, revision, Waits: false, default) { Offset = offset });
            (offset, bytes) = (piece.NextOffset, bytes + piece.Changes[0].Changes.Sum(static change => change.Previous!.Value.Length));
        }
        while (offset > 0);
        return $"{bytes}";
    }

    private static string BackUp(BucketState state, ImmutableArray<PartId> committed)
    {
        var (retained, count) = (new RetainedState(default), 0);
        retained.Observe(default, state);
        for (var request = new CutRequest(1, default, CutQuery.Records, default) { Parts = committed }; request is not null;)
        {
            var page = retained.Answer(request);
            count += page.Records.Length;
            request = page.HasMore ? request with { AfterKey = new StoreKey(page.Records[^1].Namespace, page.Records[^1].Key) } : null;
        }

        retained.Discard();
        return $"{count}";
    }

    private static string Split(BucketState state)
    {
        var (parent, child) = new StateSplit(state, Whole).Run(default, state.HasTables ? _halves[0] : null, state.HasTables ? _halves[1] : null);
        var hashes = $"{StateHash.Compute(parent.TakeView())} {StateHash.Compute(child.TakeView())}";
        parent.Tables.Release();
        child.Tables.Release();
        return hashes;
    }

    private sealed record Row(string Name, object[] Kinds, Func<BucketState, string> Run)
    {
        public bool IsRestoring { get; init; }
    }
}
