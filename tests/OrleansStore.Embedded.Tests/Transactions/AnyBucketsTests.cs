using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Access;
using OrleansStore.Service.Requests;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Access.GuardedStore;

namespace OrleansStore.Embedded.Tests.Transactions;

/// <summary>A transaction means the same whether or not its keys share a bucket.</summary>
[Trait("Category", "Simulation")]
public sealed class AnyBucketsTests
{
    private const int Buckets = 16;

    // Serial runs alternate between the branches, so each counter returns every number once, and they differ by at most 1.
    private static readonly Transaction Toggle = new(
        [Guard.NotExists(Key("{flag}/set"))],
        [Operation.Increment(Key("on")), PutOf("{flag}/set")],
        [Operation.Increment(Key("off")), Operation.DeleteRange(KeyRange.OfPrefix("{flag}/"))]);

    [Theory]
    [InlineData(1, 1, 400)]
    [InlineData(2, 3, 200)]
    public void RandomTransactions_HaveTheSameResults_InOneBucketAndInMany_AndOnRetries(ulong seed, int datacenters, int count)
    {
        var (one, many) = (RunRandom(seed, 1, count, buckets: 1), RunRandom(seed, datacenters, count, Buckets));

        Assert.Equal(one.Select(Show), many.Select(Show));
        Assert.Contains(many, static result => !result.Succeeded);
        Assert.All(
            [WriteStatus.PreconditionFailed, WriteStatus.OutOfRange, WriteStatus.NotANumber, WriteStatus.LeaseEnded],
            status => Assert.Contains(many, result => result.Status == status));
    }

    [Fact]
    public void ConcurrentBranches_AreSerializable()
    {
        using var store = new GuardedStore(count: 3, Buckets);
        var calls = Enumerable.Range(0, 12).Select(i => store.Start(store.Anonymous, Once(Toggle, i), 1 + (i % 3), timeout: TimeSpan.FromSeconds(25))).ToList();

        var results = calls.ConvertAll(call => store.Finish(call).Result);

        Assert.All(results, static result => Assert.Equal((WriteStatus.Applied, Revision.None), (result.Status, result.Revision)));
        Assert.All([true, false], branch => Assert.Equal(
            [1, 2, 3, 4, 5, 6], results.Where(result => result.Succeeded == branch).Select(static result => result.Steps[0].Number!.Value).Order()));
    }

    [Fact]
    public void SecondBranch_IsAppliedOnce_WheneverItsCoordinatorCrashes()
    {
        const int Crashes = 8;
        using var store = new GuardedStore(count: 3, Buckets);
        Commit(store, Toggle);
        var seconds = store.SecondsOf(() => Commit(store, Toggle));
        for (var i = 0; i < Crashes; i++)
        {
            Assert.True(Commit(store, Toggle).Succeeded);
            _ = store.Start(store.Anonymous, Once(Toggle, i));
            store.RunFor(seconds * (i + 1) / (Crashes - 2));
            store.Datacenters.Kill(1, CrashLoss.All);

            var retry = store.Finish(store.Start(store.Anonymous, Once(Toggle, i), through: 2, timeout: TimeSpan.FromSeconds(25))).Result;
            var outcome = store.Execute(store.Anonymous, new GetOutcomeRequest(Key("on"), RequestId.ForKey($"{i}"), null), through: 3).Result;

            Assert.Equal((WriteStatus.Applied, false), (retry.Status, retry.Succeeded));
            Assert.Equal((i + 2, 1), (retry.Steps[0].Number, retry.Steps[1].Number));
            Assert.Equal((OutcomeStatus.Applied, false), (outcome.Status, outcome.Result!.Succeeded));
            store.Datacenters.Start(1);
            store.Datacenters.AwaitReady();
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Buckets)]
    public void FailedStep_CountsOnlyInTheChosenBranch_AndBindsRetries(int buckets)
    {
        using var store = new GuardedStore(count: 1, buckets);
        var transaction = new Transaction([Guard.Exists(Key("flag"))], [PutOf("off"), Operation.Increment(Key("on"), max: 0)], [PutOf("flag")]);
        Assert.False(Commit(store, transaction).Succeeded);

        var first = store.Execute(store.Anonymous, Once(transaction, 1)).Result;
        Commit(store, Transaction.Of(Operation.Delete(Key("flag"))));
        var retry = store.Execute(store.Anonymous, Once(transaction, 1)).Result;

        Assert.All([first, retry], static result => Assert.Equal((WriteStatus.OutOfRange, 1), (result.Status, result.FailedStep)));
        Assert.Equal(ReadStatus.NotFound, store.Execute(store.Anonymous, Get("off")).Result.Status);
    }

    [Fact]
    public void EndedLease_InTheChosenBranch_BindsRetries()
    {
        using var store = new GuardedStore(count: 3, Buckets);
        var transaction = new Transaction([Guard.NotExists(Key("flag"))], [PutOf("on", RandomTransactions.EndedLease)], [PutOf("off")]);
        Assert.Equal(WriteStatus.LeaseEnded, store.Execute(store.Anonymous, Once(transaction, 1)).Result.Status);
        Commit(store, Transaction.Of(PutOf("flag")));

        Assert.Equal(WriteStatus.LeaseEnded, store.Execute(store.Anonymous, Once(transaction, 1)).Result.Status);
        Assert.All([1, 2, 3], through => Assert.Equal(
            OutcomeStatus.Rejected, store.Execute(store.Anonymous, new GetOutcomeRequest(Key("on"), RequestId.ForKey("1"), null), through).Result.Status));
    }

    [Fact]
    public void EndedLease_DoesNotMatter_InTheOtherBranch()
    {
        using var store = new GuardedStore(count: 1, Buckets);
        Commit(store, Transaction.Of(Operation.Grant(RandomTransactions.Lease, TimeSpan.FromHours(1))));

        Assert.All(["a", "b", "c"], key => Assert.Equal(
            WriteStatus.Applied,
            Commit(store, new([Guard.Exists(Key(key))], [PutOf(key, RandomTransactions.EndedLease)], [PutOf(key, RandomTransactions.Lease)])).Status));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Buckets)]
    public void Reads_AreCutAtTheSameRecord(int buckets)
    {
        using var store = new GuardedStore(count: 1, buckets);
        Array.ForEach(["{on}1", "{off}1", "{off}2"], key => Commit(store, Transaction.Of(Operation.Put(Key(key), new byte[800_000]))));

        var steps = Commit(store, new([], [Operation.GetRange(Key("{on}")), Operation.GetRange(Key("{off}"))])).Steps;

        Assert.Equal([(1, false), (1, true)], steps.Select(static step => (step.Records.Length, step.HasMore)));
    }

    [Fact]
    public void Caller_NeedsTheRightsOfBothBranches()
    {
        using var store = new GuardedStore(count: 1, Buckets);
        var narrow = store.AddUser("narrow", AccessRule.Of("o", KeyRights.Write), AccessRule.Of("{flag}/set", KeyRights.Write));
        var wide = store.AddUser("wide", AccessRule.Of("o", KeyRights.Write), AccessRule.Of("{flag}/", KeyRights.Write));
        store.SetMode(AccessMode.On);

        Assert.Equal(ErrorCode.Forbidden, store.Refuse(narrow, Once(Toggle, 1)).Code);
        Assert.Equal(1, store.Execute(wide, Once(Toggle, 1)).Result.Steps[0].Number);
    }

    private static List<WriteResult> RunRandom(ulong seed, int datacenters, int count, int buckets)
    {
        using var store = new GuardedStore(datacenters, buckets);
        Commit(store, Transaction.Of(Operation.Grant(RandomTransactions.Lease, TimeSpan.FromHours(1))));
        var generator = new RandomTransactions(new SplitMix64(seed));
        var transactions = Enumerable.Range(0, count).Select(_ => generator.Next()).ToList();
        var results = Enumerable.Range(0, count).Select(Send).ToList();

        // An ended lease is the only rejection that the buckets may not remember.
        var retried = Enumerable.Range(count - 50, 50).Where(i => results[i].Status != WriteStatus.LeaseEnded);
        Assert.All(retried, i => Assert.Equal(Show(results[i]), Show(Send(i))));
        return [.. results, Commit(store, new([], [.. Enumerable.Range(0, 4).Select(static partition => Operation.GetRange(Key($"{{{partition}}}")))]))];

        WriteResult Send(int i) => store.Execute(store.Anonymous, Once(transactions[i], i), 1 + (i % datacenters)).Result;
    }

    private static CommitRequest Once(Transaction transaction, int id) => new(transaction, new(RequestId.ForKey($"{id}")));

    private static WriteResult Commit(GuardedStore store, Transaction transaction) =>
        store.Execute(store.Anonymous, new CommitRequest(transaction, default)).Result;

    // If a transaction has several reasons to fail, the buckets may report any of them.
    internal static string Show(WriteResult result) =>
        result.Status is WriteStatus.PreconditionFailed or WriteStatus.OutOfRange or WriteStatus.NotANumber or WriteStatus.LeaseEnded
            ? "rejected"
            : $"{result.Status} {result.Succeeded} {string.Join(',', result.Operations)} {string.Join(';', result.Steps.Select(Show))}";

    private static string Show(StepResult step) => $"{step.Number} {step.HasMore} {step.IsCompacted} "
        + string.Join(' ', step.Records.Select(static record => $"{record.Key}={record.GetText()} v{record.Version} {record.Owner} {record.WideFlags}"));
}
