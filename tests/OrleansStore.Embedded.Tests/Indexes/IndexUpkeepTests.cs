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
        new RequestContext(TimeSpan.FromSeconds(10), InternalPrincipal.Store),
        CancellationToken.None)).Totals!.Value.Count);
}
