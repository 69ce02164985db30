using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Files;
using OrleansStore.Buckets.Tests.StateMachine;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Tests.Tables;

/// <summary>Applies each command to a state in tables and to one in memory. Ending the names of inline files must not load their bytes.</summary>
[Trait("Category", "Unit"), Trait("Category", "Virtual")]
public sealed class VersionStubTests
{
    private const int Count = 40;
    private const int FileBytes = 60_000;

    private static readonly WallTime Now = new(1_000_000);
    private static readonly WallTime Late = Now + TimeSpan.FromMinutes(1);
    private static readonly LeaseId Lease = LocalLease.IdOf(1);
    private static readonly StoreKey[] Names = [.. Enumerable.Range(0, Count).Select(static number => FileRecords.Name($"docs/{number}"))];

    private readonly BucketState _expected = BucketState.Create(BucketLimits.Default);
    private readonly BucketState _state = BucketState.Create(BucketLimits.Default);

    [Theory]
    [InlineData("expiry", FeatureLevels.Growth), InlineData("lease", FeatureLevels.Growth)]
    [InlineData("deletion", FeatureLevels.Supported), InlineData("replacement", FeatureLevels.Supported)]
    public void EndOfManyNames_LoadsFewBytes_AndSurvivesFlushesAndASplit(string end, ushort level)
    {
        Fill(level);
        Complete(_state.BeginFlush());
        var underWay = _state.BeginFlush();

        Apply(end switch
        {
            "expiry" => new AdvanceTimeCommand(Late),
            "lease" => Write(Operation.Delete(Lease.Key)),
            "deletion" => Write([.. Names.Select(Operation.Delete)]),
            _ => Write([.. Names.Select(static name => FileRecords.PutInline(name.GetText(), 1))]),
        });

        Assert.InRange(_state.Records.CountIn(new KeyRange(NamespaceId.Versions)), Count, 2 * Count);
        Assert.InRange(_state.Tables.FlushableBytes, 0, 6 * FileBytes);
        Complete(underWay);
        Assert.Equal(Split(_expected, default), Split(_state, underWay.View.Totals));

        // Deleting the newest version makes the one below it the name again, while its flush is under way.
        underWay = _state.BeginFlush();
        Apply(Write([.. Names[^5..].Select(static name => Operation.Delete(VersionKeys.Of(name.Bytes, VersionId.Newest)))]));
        Complete(underWay);
        Complete(_state.BeginFlush());
    }

    private static TransactionCommand Write(params Operation[] steps) => new(Now, default, new Transaction([], [.. steps]));

    private static string Describe(BucketState state) => $"{state.RecordBytes} {state.HistoryBytes} {StateHash.Compute(state.TakeView())}";

    private static (string Parent, string Child) Split(BucketState state, StoredTotals totals)
    {
        var history = HistoryShare.Of(state, default);
        var (parent, child) = new StateSplit(state, default).Run(default, HalfOf(history.Kept), HalfOf(history.Moved));
        return (Describe(parent), Describe(child));

        TableHalf? HalfOf(HistoryShare share)
        {
            var half = state.HasTables ? new TableHalf(default(HashRange).Child, share) : null;
            half?.Pin = new ListTables(half.ToTableFlush(state.Tables.Current!, totals, state.FeatureLevel)).TakeFirstPin();
            return half;
        }
    }

    private void Fill(ushort level)
    {
        Apply(new RaiseFeatureLevelCommand(Now, level));
        Apply(new BucketPolicy(new Epoch(1), default, default, 1 << 30) { Versions = default(VersionRules).With("docs/", new()) }.ToCommand(Now));
        Apply(Write(new LocalLease(TimeSpan.FromHours(1), LeaseEnd.Delete).Grant(Lease, 1)));
        foreach (var (index, name) in Names.Index())
        {
            var value = FileRecords.ValueOf(ContentId.None, FileBytes, FileBytes);
            value[^1] = (byte)index;
            Apply(Write(Operation.Put(name, value, expiry: Expiry.At(Late), owner: Lease.Owner)));
        }
    }

    private void Apply(BucketCommand command) => Assert.Equal(_expected.Apply(command).Write?.Status, _state.Apply(command).Write?.Status);

    private void Complete(StateFlush flush)
    {
        Assert.Equal(Describe(_expected), Describe(_state));
        _state.Tables.Complete(flush, new ListTables(flush.ToTableFlush()).TakeFirstPin());
        Assert.Equal(Describe(_expected), Describe(_state));
    }
}
