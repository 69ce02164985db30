using System.Text;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Embedded.Testing;
using OrleansStore.Indexes;
using OrleansStore.Service;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Requests.Collections;
using OrleansStore.Service.Routing.Access;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Indexes;

/// <summary>Indexes follow whatever changes their documents, and their builds outlast failures.</summary>
[Trait("Category", "Simulation")]
public sealed class IndexUpkeepTests
{
    private static RequestContext Own => new(TimeSpan.FromSeconds(10), InternalPrincipal.Store);

    [Theory]
    [InlineData(1, "prefix")]
    [InlineData(4, "prefix")]
    [InlineData(1, "expiry")]
    [InlineData(4, "expiry")]
    [InlineData(1, "lease")]
    [InlineData(4, "lease")]
    public void RemovedDocuments_LeaveNoEntryOrClaim(int buckets, string cause)
    {
        using var store = new VirtualCluster(new() { BucketCount = buckets });
        AwaitSettled(store, People.Schema);
        var lease = store.Execute(1, new GrantLeaseRequest(TimeSpan.FromSeconds(20), new RequestIdentity(RequestId.ForKey("lease")))).Value;
        Fill(store, 300, put => cause switch
        {
            "lease" => Operation.Put(put.Key, put.Value, owner: lease.Owner),
            "expiry" => Operation.Put(put.Key, put.Value, expiry: Expiry.After(TimeSpan.FromSeconds(20))),
            _ => put,
        });
        store.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal((600, 300), (Count(store, "e"), Count(store, "c")));

        if (cause == "prefix")
        {
            store.Execute(2, new DeletePrefixRequest(new PrefixDeletion(NamespaceId.Default, StoreKey.FromText(People.Prefix).Bytes)));
        }

        store.World.RunFor(TimeSpan.FromSeconds(45));
        Assert.Equal((0, 0, 0), (Count(store, "e"), Count(store, "c"), Count(store, "t")));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void OrderedTransaction_IsRefusedForADuplicate_AndIndexedOtherwise(int buckets)
    {
        using var store = new VirtualCluster(new() { BucketCount = buckets });
        AwaitSettled(store, People.Schema);
        Fill(store, 1);

        Assert.Equal((WriteStatus.DuplicateValue, WriteStatus.Applied), (Put("mail0"), Put("other")));
        Assert.Equal([$"{People.Prefix}ann"], Query(store, People.With("email", "other")).Documents.Select(static record => record.Key.GetText()));

        WriteStatus Put(string email) => People.Put("ann", email) is var put
            ? store.Execute(2, new OrderedRequest(new OrderedTransaction([OrderedStep.Put(put.Key, put.Value)]))).Result.Status
            : default;
    }

    [Fact]
    public void Build_Continues_AfterTheLossOfEachDatacenter_AndADoubling()
    {
        const int Documents = 4000;
        using var store = new VirtualCluster(new() { BucketCount = 2, Latency = TimeSpan.FromMilliseconds(150) });
        Fill(store, Documents);
        var status = Declare(store, 1, People.Schema);
        foreach (var victim in store.Numbers)
        {
            store.Kill(victim);
            store.World.RunFor(TimeSpan.FromSeconds(2));
            store.Start(victim);
            store.AwaitReady();
            var (earlier, other) = (status.Progress.Visited, 1 + (victim % 3));
            status = Declare(store, other, new CollectionChange());
            Assert.Equal(IndexPhase.Building, status.Indexes[0].Phase);
            Assert.InRange(status.Progress.Visited, earlier, Documents);
            if (victim == 1)
            {
                store.Run(other, () => store[other].Splits.SplitAsync("default", 4, isDryRun: false, CancellationToken.None));
            }
        }

        Assert.All(AwaitSettled(store, People.Schema).Indexes, static index => Assert.Equal(IndexPhase.Ready, index.Phase));
        Assert.Equal((4, 2 * Documents, Documents), (store[1].Splits.Describe("default").Buckets, Count(store, "e"), Count(store, "c")));
    }

    [Fact]
    public void Build_NamesAStall_AndContinuesWhenItsObstacleIsGone()
    {
        using var store = new VirtualCluster(new() { Datacenters = 2, ReplicationFactor = 1, BucketCount = 16 });
        Fill(store, 200);
        var (schema, through) = (CollectionName.SchemaOf(CollectionName.Encode(People.Name)), 1);
        store.Kill(2);
        if (store.Run(1, (router, context) => router.ReadAsync(schema, ReadConsistency.Linearizable, context, default)).Result.Status != ReadStatus.NotFound)
        {
            store.Start(through = 2);
            store.AwaitReady();
            store.Kill(1);
        }

        Declare(store, through, People.Schema);
        store.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.NotNull(Declare(store, through, People.Schema).Stall);
        Assert.Contains(store[through].Store.Readiness.Reasons, static reason => reason.Code == "index-stalled");

        store.Start(3 - through);
        store.AwaitReady();
        Assert.Null(AwaitSettled(store, People.Schema).Stall);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(4, 2)]
    [InlineData(1, 50)]
    [InlineData(4, 50)]
    public void FailedIndex_KeepsAValueTaken_AfterItsFirstHolderIsDeleted(int buckets, int holders)
    {
        using var store = new VirtualCluster(new() { BucketCount = buckets });
        Fill(store, holders, static put => People.Put(DocumentIds.Of(put.Key), "same"));
        Assert.Equal(IndexPhase.Failed, AwaitSettled(store, People.Schema).Indexes[0].Phase);
        Assert.InRange(Count(store, "e") - holders, 2, IndexLimits.MaxHolders + buckets);

        foreach (var holder in Enumerable.Range(0, Math.Min(holders, IndexLimits.MaxHolders) - 1))
        {
            Assert.Equal(WriteStatus.Applied, Commit(store, 1, "default", Transaction.Of(Operation.Delete(People.Put($"p{holder}", "").Key))).Status);
            Assert.Equal(WriteStatus.DuplicateValue, Commit(store, 2, "default", Transaction.Of(People.Put("new", "same"))).Status);
        }
    }

    [Fact]
    public void Verification_FindsAClaimThatLacksItsHolder()
    {
        using var store = new VirtualCluster(new() { BucketCount = 1 });
        AwaitSettled(store, People.Schema);
        Fill(store, 3);
        Assert.Empty(Verify());

        var name = CollectionName.Encode(People.Name);
        var state = store.Run(1, () => store[1].Store.ReadAsync(IndexKeys.Of(IndexRecord.State, name), ReadConsistency.Linearizable, Own, default).AsTask());
        var (build, put) = (CollectionState.Decode(state.Result.Record!.Value).Builds[0], People.Put("p1", "mail1"));
        var holder = new Claimant(IndexEntry.Of(put.Key, build.Id, build.Values.Of(put.Value)[0]), new WallTime(WallTime.MaxUnixMilliseconds));
        store.Run(1, () => store[1].Store.WriteAsync(new IndexStep.Claim([], [holder], []).ToTransaction(), default, Own, default).AsTask());

        Assert.Equal(["p1"], Verify());

        List<string> Verify()
        {
            List<string> ids = [];
            string? cursor = null;
            do
            {
                (var missing, var stale, cursor) = store.Execute(2, new VerifyIndexRequest(People.Name, "email", cursor));
                ids.AddRange(missing.Concat(stale).Select(static problem => problem.Id));
            }
            while (cursor is not null);
            return ids;
        }
    }

    [Theory]
    [InlineData("email", "mail7", 1)]
    [InlineData("team", "red", 20)]
    public void EventualQuery_Answers_WithTwoDatacentersDown(string index, string value, int count)
    {
        using var store = new VirtualCluster(new() { BucketCount = 4 });
        AwaitSettled(store, People.Schema with { Declare = People.Schema.Declare.Add(DocumentVersion.Index) });
        Fill(store, 20);
        store.World.RunFor(TimeSpan.FromSeconds(2));
        store.Kill(1);
        store.Kill(2);
        store.World.RunFor(TimeSpan.FromSeconds(10));

        var query = People.With(index, value) with { Version = new(1, 1) };

        Assert.Equal(count, store.Execute(3, new QueryIndexRequest(People.Name, query) { Consistency = ReadConsistency.Eventual }).Documents.Length);
        Assert.True(Assert.Throws<StoreException>(() => Query(store, query)).IsTransient);
    }

    [Fact]
    public void BeforeTheUpgradeIsFinalized_ReplicasKeepTheRulesOfLevel9()
    {
        using var store = new VirtualCluster(new() { Program = ProgramRelease.Oldest });
        var length = new IndexDefinition("length", [new(["length"], ValueKind.Duration)], IsUnique: false, IgnoresCase: false);
        AwaitSettled(store, new() { Creates = true, Declare = [length] });
        var excluding = new IndexQuery("length") { Range = new() { NoneOf = [] } };

        Assert.Equal(
            [WriteStatus.Applied, WriteStatus.Applied, WriteStatus.InvalidDocument],
            [Put("""{"$version":2}"""), Put("""{"note":"\ud83d"}"""), Put("""{"length":"30s"}""")]);
        Assert.Equal(ErrorCode.NotUpgraded, Assert.Throws<StoreException>(() => Query(store, excluding)).Code);
        Assert.Equal(
            ErrorCode.NotUpgraded,
            Assert.Throws<StoreException>(() => Declare(store, 1, new() { Declare = [length with { Name = "exact", HasExactCase = true }] })).Code);

        WriteStatus Put(string json) =>
            Commit(store, 1, "default", Transaction.Of(Operation.Put(StoreKey.FromText(People.Prefix + "1"), Encoding.UTF8.GetBytes(json)))).Status;
    }

    private static CollectionStatus Declare(VirtualCluster store, int through, CollectionChange change) =>
        store.Execute(through, new CollectionRequest(People.Name, change));

    private static IndexPage Query(VirtualCluster store, IndexQuery query) => store.Execute(3, new QueryIndexRequest(People.Name, query));

    private static CollectionStatus AwaitSettled(VirtualCluster store, CollectionChange change)
    {
        for (var end = store.Now + TimeSpan.FromMinutes(2); ; store.World.RunFor(TimeSpan.FromSeconds(0.5)))
        {
            if (Declare(store, 1, change) is { IsSettled: true } status)
            {
                return status;
            }

            Assert.True(store.Now < end, "The indexes were not built.");
        }
    }

    private static void Fill(VirtualCluster store, int count, Func<Operation, Operation>? change = null) => Assert.All(
        Enumerable.Range(0, count).Select(static i => People.Put($"p{i}", $"mail{i}")).Select(put => change?.Invoke(put) ?? put).Chunk(100),
        puts => Assert.Equal(WriteStatus.Applied, Commit(store, 1, "default", new Transaction([], [.. puts])).Status));

    /// <summary>Counts the records of one kind in the namespace of indexes.</summary>
    private static long Count(VirtualCluster store, string kind) => store.Run(1, async () => (await store[1].Store.ExecuteAsync(
        new ScanPageRequest(new ScanRequest(NamespaceId.Indexes, StoreKey.FromText(kind).Bytes).ToCount()),
        Own,
        CancellationToken.None)).Totals!.Value.Count);
}
