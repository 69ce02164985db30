using OrleansStore.Buckets.StateMachine;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Transactions;
using OrleansStore.Service;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Growth.GrowingKeyspaceTests;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;
using static OrleansStore.Embedded.Tests.Watches.WatchScenario;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>A growing keyspace accepts and refuses the same requests as one of 64 buckets, and has at least its limits.</summary>
[Trait("Category", "Simulation")]
public sealed class GrowingPromiseTests
{
    private const string Fixed = "fixed";
    private const string Growing = "growing";

    private static readonly BucketLimits Small = new() { MaxKeys = 20, MaxHistoryEvents = 20 };
    private static readonly KeyRange Spread = KeyRange.OfPrefix("key");
    private static readonly KeyRange Partition = KeyRange.OfPrefix("{0}/");

    public static TheoryData<int> Counts => [1, 2, 64];

    [Theory, MemberData(nameof(Counts))]
    public void Requests_GetTheResultsOf64Buckets(int inUse)
    {
        using var store = Create(inUse);

        Assert.Equal(Send(store, Fixed), Send(store, Growing));
    }

    [Theory, MemberData(nameof(Counts))]
    public void SmallLimits_AreThoseOf64Buckets(int inUse) => AssertLimits(inUse, Small, keys: 400, leases: 0, changes: 400);

    [Theory, MemberData(nameof(Counts)), Trait("Category", "Slow"), Trait("Category", "Long")]
    public void DefaultLimits_AreThoseOf64Buckets(int inUse) => AssertLimits(inUse, BucketLimits.Default, keys: 200_000, leases: 20_000, changes: 100_000);

    [Fact]
    public void Lease_HasMoreRecordsThanInOneBucket_AndTheyEndWithItAfterADoubling()
    {
        using var store = Create(inUse: 1);
        var lease = RandomTransactions.Lease;
        Commit(store, 1, Growing, Transaction.Of(Operation.Grant(lease, TimeSpan.FromHours(1))));

        WriteAll(store, 2 * StoreLimits.MaxLeaseRecords, number => (Transaction.Of(Operation.Put($"key{number}", "", owner: lease.Owner)), default));
        Split(store, Growing, 4);
        store.Execute(1, new RevokeLeaseRequest(lease, default), Growing);

        store.RunUntil(() => store[1].Buckets.Placement.AllBuckets.All(bucket => store[1].Buckets.StatusOf(bucket) is not { RecordBytes: > 1000 }));
        Assert.Empty(store.ListAll(NamespaceId.Default, Growing));
    }

    [Fact]
    public void Watch_OfOneBucket_FollowsBothHalves_AndItsTokensSurviveAllDoublings()
    {
        using var store = Create(inUse: 1);
        var watcher = Watch(store, Everything, 1, Growing);
        List<string> written = [];
        foreach (var buckets in (int[])[1, 2, 64])
        {
            Split(store, Growing, buckets);
            written.AddRange(Enumerable.Range(0, 8).Select(number => $"key{buckets}-{number}"));
            written[^8..].ForEach(key => Write(store, 1, Growing, key, "v"));
        }

        AssertDelivers(store, watcher, written);
        foreach (var (place, each) in watcher.Events.Index().Take(10).ToList())
        {
            var seen = watcher.Events.Take(place + 1).SelectMany(static each => each.Changes?.Changes ?? []).Select(static change => change.Key.GetText());
            AssertDelivers(store, Watch(store, Everything with { From = each.Token }, 1, Growing), [.. written.Except(seen)]);
        }
    }

    [Fact]
    public void History_HasTheLimitOfItsSlots_OnceTheSplitsHaveLeftIt()
    {
        using var store = Create(inUse: 1, Small);
        Split(store, Growing, 32);

        Assert.InRange(WriteAndCountHistory(1000), 1000UL, 1010UL);
        Assert.Equal(2UL * (ulong)Small.MaxHistoryEvents, WriteAndCountHistory(1000));

        ulong WriteAndCountHistory(int changes)
        {
            WriteAll(store, changes, static _ => (Transaction.Of(PutOf("{0}/key", "v")), default));
            store.World.RunFor(TimeSpan.FromMinutes(1));
            var count = new ScanRequest(Partition.Namespace, Partition.CommonPrefix).ToCount();
            var totals = In(store, 1, Growing, (own, context) => own.ScanAsync(count, context, default)).Totals!.Value;
            return totals.Current.Next.Value - totals.OldestWatch.Value;
        }
    }

    private static VirtualCluster Create(int inUse, BucketLimits? limits = null)
    {
        var store = new VirtualCluster(new() { Datacenters = 1, BucketCount = 1, Buckets = new() { Limits = limits ?? BucketLimits.Default } });
        store.PutKeyspace(new KeyspaceWish(Fixed) { Buckets = 64 });
        store.PutKeyspace(new KeyspaceWish(Growing));
        Split(store, Growing, inUse);
        return store;
    }

    private static void AssertLimits(int inUse, BucketLimits limits, int keys, int leases, int changes)
    {
        using var store = Create(inUse, limits);
        WriteAll(store, keys, static number => (Transaction.Of(PutOf($"key{number}", "v")), new(RequestId.ForKey($"id{number}"))));
        WriteAll(store, leases, static number => (Transaction.Of(Operation.Grant(new LeaseId((UInt128)number + 1), TimeSpan.FromHours(1))), default));
        var first = Watch(store, Everything, 1, Growing);
        first.Disconnect();
        List<string> written = [.. Enumerable.Range(0, changes).Select(static number => $"watched{number}")];
        WriteAll(store, changes, number => (Transaction.Of(PutOf(written[number], "v")), default));

        // The doubling must not shorten the history, and its halves must load although they have inherited all request ids.
        Split(store, Growing, 64);
        store.Restart(1);

        AssertDelivers(store, Watch(store, Everything with { From = first.Token }, 1, Growing), written);
    }

    private static void WriteAll(VirtualCluster store, int count, Func<int, (Transaction Transaction, RequestIdentity Id)> describe)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(1000))
        {
            var writes = numbers.Select(describe).Select(static each => new CommitRequest(each.Transaction, each.Id));
            var replies = store.Run(1, () => Task.WhenAll(writes.Select(write => store.ExecuteAsync(1, write, Growing))));
            Assert.All(replies, static reply => Assert.Equal(WriteStatus.Applied, reply.Result.Status));
            store.World.RunFor(TimeSpan.FromMilliseconds(10));
        }
    }

    private static void AssertDelivers(VirtualCluster store, WatchingClient watcher, List<string> keys)
    {
        store.World.Poll(() => !watcher.IsWatching || watcher.Changes.Count() >= keys.Count, TimeSpan.FromSeconds(30));
        Assert.True(watcher.IsWatching, $"{watcher.Failure} {watcher.Events[^1]}");
        Assert.Equal(keys.Order(StringComparer.Ordinal), watcher.Changes.Select(static each => each.Change.Key.GetText()).Order(StringComparer.Ordinal));
        watcher.Disconnect();
    }

    /// <summary>Sends all requests whose results could depend on the number of buckets, and describes each result.</summary>
    private static List<string> Send(VirtualCluster store, string keyspace)
    {
        var generator = new RandomTransactions(new SplitMix64(91));
        var acquire = new AcquireLockRequest(keyspace, StoreKey.FromText("lock"), TimeSpan.FromHours(1), default, store.ProcessOf(1).Time);
        var held = store.Execute(1, acquire, keyspace);
        Transaction[] transactions =
        [
            Transaction.Of(Operation.Grant(RandomTransactions.Lease, TimeSpan.FromHours(1))),
            .. Enumerable.Range(0, 100).Select(_ => generator.Next()),
            new([], [.. Enumerable.Range(0, 20).Select(static number => PutOf($"key{number}", "v"))]),
            Transaction.Of(PutOf("key0", "v"), Guard.HoldsLock(held.Value)),
            Transaction.Of(Operation.GetRange(Spread, 10)),
            Transaction.Of(Operation.DeleteRange(Spread)),
            Transaction.Of(PutOf("key0", "v"), Guard.CompareRange(Spread, CompareField.Count, CompareOperator.Greater, 0)),
            new([], [Operation.Grant(new LeaseId(9), TimeSpan.FromHours(1)), PutOf("key1", "v")]),
            new([], [Operation.Get(StoreKey.FromText("key1")), Operation.Get(StoreKey.FromText("key2"))]),
            new([Guard.NotExists(StoreKey.FromText("key1")).In("default")], [PutOf("key1", "v"), PutOf("key2", "v")]),
        ];
        List<string> results = [.. transactions.Select(each => Try(() => Show(Commit(store, 1, keyspace, each))))];
        foreach (var range in (KeyRange[])[Spread, Partition])
        {
            var scan = new ScanRequest(range.Namespace, range.CommonPrefix);
            var watch = WatchRequest.ForRange(range.Namespace, range.CommonPrefix) with { FromRevision = new Revision(1) };
            results.AddRange(
                Try(() => Show(Run((own, context) => own.ScanAsync(scan, context, default)))),
                Try(() => Show(Run((own, context) => own.ScanAsync(scan.ToCount(), context, default)))),
                Try(() => Show(Run((own, context) => own.ScanAsync(scan.WithMoment(ReadMoment.At(new Revision(1))), context, default))).Split(' ')[0]),
                Try(() => $"{(Watch(store, watch, 1, keyspace).Failure as StoreException)?.Code}"),
                Try(() => $"{store.Execute(1, new WaitForChangeRequest([range], Revision.None, TimeSpan.FromSeconds(1)), keyspace)}"),
                Try(() => $"{store.Execute(1, new ReadRangeRequest(range), keyspace).Status}"));
        }

        KeyRange[] partitions = [Partition, KeyRange.OfPrefix("{1}/")];
        results.Add(Try(() => $"{store.Execute(1, new WaitForChangeRequest([.. partitions], Revision.None, TimeSpan.FromSeconds(1)), keyspace)}"));
        results.Add(Try(() => $"{store.Execute(1, new GrantLocalLeaseRequest(new LocalLease(TimeSpan.FromHours(1))), keyspace).Status}"));
        foreach (var expected in (int[])[10, 20])
        {
            var deletion = new PrefixDeletion(NamespaceId.Default, Spread.CommonPrefix) { Expected = expected };
            results.Add($"{Run((own, context) => own.DeletePrefixAsync(deletion, context, default))}");
        }

        Assert.Contains($"{new PrefixDeletionResult(WriteStatus.Applied, 20)}", results);
        return results;

        T Run<T>(Func<IStoreService, RequestContext, ValueTask<T>> call) => In(store, 1, keyspace, call);
    }

    private static string Show(WriteResult result) =>
        $"{AnyBucketsTests.Show(result)}, {(result.Status == WriteStatus.Applied && result.Revision != Revision.None ? "with" : "without")} a revision";

    private static string Show(ScanReply reply) =>
        $"{reply.Status} {reply.Records.Length} {reply.Totals?.Count} {reply.Revision != Revision.None} {reply.CountedAt is not null}";

    private static string Try(Func<string> request)
    {
        try
        {
            return request();
        }
        catch (StoreException refusal)
        {
            return $"{refusal.Code}: {refusal.Message}";
        }
    }
}
