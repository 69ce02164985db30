using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Access;
using OrleansStore.Embedded.Tests.Transactions;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Requests;
using static OrleansStore.Embedded.Tests.Access.GuardedStore;

namespace OrleansStore.Embedded.Tests.Splits;

/// <summary>Requests by key cross splits unnoticed, also through a router that has not heard of them.</summary>
[Trait("Category", "Simulation")]
public sealed class RequestTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 4).Select(StaleRouter.KeyAt)];

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Child_InheritsTheRevision_AndTheResults(int datacenters)
    {
        using var store = new StaleRouter(datacenters);
        var first = store.Execute(Increment("1", "id")).Result;
        store.Split();

        var (again, next) = (store.Execute(Increment("1", "id")), store.Execute(Increment("1")).Result);

        Assert.Equal((2u, first.Revision), (again.Bucket.Number, again.Result.Revision));
        Assert.True(next.Revision > first.Revision);
        Assert.Equal(",2,,", Values(store));
    }

    [Theory]
    [InlineData("1", ",1,,")]
    [InlineData("01", "1,1,,")]
    [InlineData("13", ",1,,1")]
    [InlineData("0123", "1,1,1,1")]
    public void LostWrite_IsRetriedWithTheSameId_AndTheCountIsCheckedWhenApplying(string positions, string values) => Assert.All([true, false], arrivesFirst =>
    {
        using var store = new StaleRouter();
        Assert.Equal(",,,", Values(store));

        var result = store.ExecuteAcrossSplit(Increment(positions), arrivesFirst, static _ => true).Result;

        Assert.Equal(WriteStatus.Applied, result.Status);
        Assert.Equal(positions.Select(static _ => (long?)1), result.Steps.Select(static step => step.Number));
        Assert.Equal(values, Values(store));
    });

    [Fact]
    [Trait("Category", "Slow")]
    public void Retry_IsComparedWithTheFormerShare()
    {
        using var store = new StaleRouter();
        store.Execute(new CommitRequest(Transaction.Of(Operation.Grant(RandomTransactions.Lease, TimeSpan.FromHours(1))), default));
        var generator = new RandomTransactions(new SplitMix64(5));
        List<(CommitRequest Request, WriteResult Result)> sent = [];
        var revision = store.Execute(Increment("01", "pair")).Result.Revision;
        foreach (var buckets in (int[])[4, 16])
        {
            for (var i = 0; i < 60; i++)
            {
                var request = new CommitRequest(generator.Next(), new(RequestId.ForKey($"{sent.Count}")));
                sent.Add((request, store.Execute(request).Result));
            }

            store.Split(buckets);

            // An ended lease is the only rejection that the buckets may not remember.
            Assert.All(sent.Where(static each => each.Result.Status != WriteStatus.LeaseEnded), each =>
                Assert.Equal(AnyBucketsTests.Show(each.Result), AnyBucketsTests.Show(store.Execute(each.Request).Result)));
        }

        Assert.Equal(revision, store.Execute(Increment("01", "pair")).Result.Revision);
        Assert.All(["0", "10", "012"], other => Assert.Equal(WriteStatus.IdempotencyMismatch, store.Execute(Increment(other, "pair")).Result.Status));
        Assert.Equal("1,1,,", Values(store));
    }

    [Fact]
    public void Split_WaitsUntilNoPartIsPrepared_AndVoteQueriesIgnoreTheCount()
    {
        using var store = new StaleRouter();
        ResolveCommand? decision = null;
        store.Intercept = (bucket, request, send) =>
        {
            decision = bucket.Number == 0 && request is PartRequest { Command: ResolveCommand command } ? command : decision;
            return request is PartRequest { Command: ResolveCommand } ? Task.FromResult(new CallResult(CallStatus.Lost)) : send();
        };
        Assert.Equal(WriteStatus.Applied, store.Execute(Increment("13")).Result.Status);
        store.Split();

        var query = new PartRequest(new ResolveCommand(WallTime.Zero, decision!.Id, PartVerdict.Ask), false, store.Now + TimeSpan.FromSeconds(5));
        var answer = store.Cluster.Run(1, (_, context) => store.Cluster[1].Buckets.CallAsync(store.Local, new BucketId(0), query, context, default));

        Assert.Equal((VoteStatus.Committed, 1), (answer.Reply.Vote!.Status, (int)answer.Reply.LaterSplits));
        Assert.Equal(",1,,1", Values(store));
    }

    [Fact]
    public void WaitingReads_HaveTheCountCheckedWhenAnswering()
    {
        using var store = new StaleRouter(datacenters: 3);
        var cluster = store.Cluster;
        var name = Enumerable.Range(0, 100).Select(static i => Key($"lock{i}"))
            .First(static key => KeyPlacement.Hash(NamespaceId.System, LockToken.KeyOf(key).Bytes.Span) >> 62 == 1);
        var (holder, waiter) = (Join(), Join());
        var isSplit = false;

        // The leader holds each poll for half a second, so one of them waits across the split.
        var polls = cluster.Begin(2, async () =>
        {
            HashSet<CoordinationStatus> seen = [];
            while (!isSplit)
            {
                seen.Add((await cluster[2].Store.ExecuteAsync(new KeepLockRequest(waiter), VirtualCluster.Context(GuardedStore.Timeout), default)).Status);
            }

            return seen;
        });
        store.Split();
        isSplit = true;

        Assert.Equal([CoordinationStatus.Queued], cluster.Finish(polls));
        Assert.Equal(CoordinationStatus.Ok, store.Execute(new ReleaseLockRequest(holder, default)).Status);
        Assert.Equal(CoordinationStatus.Ok, store.Execute(new KeepLockRequest(waiter)).Status);

        LockToken Join() =>
            store.Execute(new AcquireLockRequest("default", name, TimeSpan.FromMinutes(1), default, cluster.ProcessOf(1).Time) { IsQueued = true }).Value;
    }

    [Fact]
    public void TokenWithAnUnknownChild_GoesToTheLeader()
    {
        using var store = new StaleRouter();
        store.Execute(Increment("1"));
        var lagging = new CallResult(CallStatus.Answered, new BucketReply(0, Read: store.Execute(Get(Keys[1])).Result));
        store.Split();
        var seen = new StorePosition();
        store.Cluster.Run(1, (current, context) => current.ExecuteAsync(Increment("1"), context with { Seen = seen }, default));
        store.Intercept = (_, request, send) => request is ReadRequest { Splits: 0, Consistency: ReadConsistency.Eventual } ? Task.FromResult(lagging) : send();

        Assert.Equal("1", store.Execute(Get(Keys[1], ReadConsistency.Eventual)).Result.Record?.GetText());
        Assert.Equal("2", store.Cluster.Finish(store.Begin(Get(Keys[1], ReadConsistency.Eventual), seen)).Result.Record?.GetText());
    }

    [Fact]
    public void Leases_AreKeptAlive_AndListEachRecordOnce()
    {
        using var store = new StaleRouter();
        ImmutableArray<LeaseId> leases = [.. Enumerable.Range(1, 8).Select(static i => new LeaseId((uint)i))];
        foreach (var lease in leases)
        {
            store.Execute(new CommitRequest(Transaction.Of(Operation.Grant(lease, TimeSpan.FromHours(1))), default));
            Fill(store, $"{lease}/old", lease);
        }

        store.Split();
        Assert.All(store.Execute(new KeepLeasesRequest(leases)), static time => Assert.Equal(TimeSpan.FromHours(1), time));
        store.Split(8);
        Assert.All(leases, lease =>
        {
            Assert.Equal(20, store.Execute(new GetLeaseRequest(lease)).Value!.KeyCount);
            Fill(store, $"{lease}/new", lease);
            Assert.Equal(40, store.Execute(new GetLeaseRequest(lease)).Value!.KeyCount);
        });
    }

    [Theory]
    [InlineData("a/", true)]
    [InlineData("a/", false)]
    [InlineData("{child}/", true)]
    public void Deletion_CountsEachRecordOnce_AndItsRepetitionSparesNewerOnes(string prefix, bool arrivesFirst)
    {
        using var store = new StaleRouter();
        prefix = prefix.Replace("child", Keys[1], StringComparison.Ordinal);
        var deletion = new PrefixDeletion(NamespaceId.Default, Key(prefix).Bytes) { Id = "run" };
        Fill(store, prefix);

        Assert.Equal(20, store.ExecuteAcrossSplit(new DeletePrefixRequest(deletion), arrivesFirst, static _ => true).Count);
        Fill(store, $"{prefix}new");
        store.Split(16);

        Assert.Equal(20, store.Execute(new DeletePrefixRequest(deletion with { IsDryRun = true })).Count);
        Assert.Equal(20, store.Execute(new DeletePrefixRequest(deletion)).Count);
        Assert.Equal(20, store.Execute(new DeletePrefixRequest(deletion with { Id = "next", Expected = 20 })).Count);
        Assert.Equal(0, store.Execute(new KeyspaceUsageRequest()).Records);
    }

    [Fact]
    public void FencedDeletion_AndUsage_CoverTheChildren()
    {
        using var store = new StaleRouter();
        var held = store.Execute(new AcquireLockRequest("default", Key("l"), TimeSpan.FromMinutes(1), default, store.Cluster.ProcessOf(1).Time)).Value;
        Array.ForEach(["a/", "b/"], prefix => Fill(store, prefix));
        var deletion = new DeletePrefixRequest(new(NamespaceId.Default, Key("a/").Bytes) { Lock = held });

        Assert.Equal(20, store.ExecuteAcrossSplit(deletion, arrivesFirst: false, static call => call is PartRequest).Count);
        store.Split(8);
        Assert.Equal(20, store.Execute(new KeyspaceUsageRequest()).Records);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void FencedDeletion_SparesNewerRecords_WhenRepeatedAfterSplits(bool beginsEmpty)
    {
        using var store = new StaleRouter();
        var held = store.Execute(new AcquireLockRequest("default", Key("l"), TimeSpan.FromMinutes(5), default, store.Cluster.ProcessOf(1).Time)).Value;
        List<DeletePrefixRequest> done = [];
        foreach (var buckets in (int[])[4, 16])
        {
            foreach (var prefix in Keys.Select(key => $"{{{key}}}{buckets}/").Append($"{buckets}/"))
            {
                Fill(store, beginsEmpty ? "other" : prefix);
                done.Add(new(new(NamespaceId.Default, Key(prefix).Bytes) { Lock = held, Id = $"run{done.Count}" }));
                Assert.Equal(beginsEmpty ? 0 : 20, store.Execute(done[^1]).Count);
                Fill(store, $"{prefix}new");
            }

            store.Split(buckets);

            Assert.All(done, deletion => Assert.Equal(new PrefixDeletionResult(WriteStatus.Applied, beginsEmpty ? 0 : 20), store.Execute(deletion)));
            Assert.Equal(20 * (done.Count + (beginsEmpty ? 1 : 0)), store.Execute(new KeyspaceUsageRequest()).Records);
        }
    }

    [Fact]
    public void WidestTransaction_FitsAnyNumberOfBuckets()
    {
        using var store = new GuardedStore(buckets: 256);
        var all = Enumerable.Range(0, StoreLimits.MaxOperations).ToList();
        var widest = new Transaction([.. all.Select(static i => Guard.NotExists(Key($"g{i}")))], [.. all.Select(static i => PutOf($"p{i}"))]);

        Assert.Equal(WriteStatus.Applied, store.Execute(store.Anonymous, new CommitRequest(widest, default)).Result.Status);
    }

    [Fact]
    public void LeaderHeader_HasThePositionThatClientsCompute()
    {
        using var store = new StaleRouter();
        store.Split(8);
        store.Cluster.RunUntil(() => store.Cluster[1].Store.FindRoute(default) is { BucketCount: 8 });
        var route = store.Cluster[1].Store.FindRoute(default)!.Value;

        Assert.All(Keys.Select(Key), key => Assert.Equal(KeyPlacement.BucketOf(key.Bytes.Span, 8), (int)route.PositionOf(route.BucketOf(key))));
    }

    private static CommitRequest Increment(string positions, string? id = null) =>
        new(new([], [.. positions.Select(static digit => Operation.Increment(Key(Keys[digit - '0'])))]), id is null ? default : new(RequestId.ForKey(id)));

    private static string Values(StaleRouter store) => string.Join(',', Keys.Select(key => store.Execute(Get(key)).Result.Record?.GetText()));

    private static void Fill(StaleRouter store, string prefix, LeaseId? lease = null) =>
        Assert.All(Enumerable.Range(0, 20), i => Assert.Equal(WriteStatus.Applied, store.Execute(Put($"{prefix}{i}", lease: lease)).Result.Status));
}
