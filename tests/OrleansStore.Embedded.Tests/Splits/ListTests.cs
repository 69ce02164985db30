using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Growth;
using OrleansStore.Embedded.Tests.Harness;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Service.Wire;

namespace OrleansStore.Embedded.Tests.Splits;

/// <summary>Scans over all buckets: what they cost, why they are current, and how they cross splits.</summary>
[Trait("Category", "Simulation")]
public sealed class ListTests
{
    private const string Default = "default";

    private static readonly string[] Keys = [.. Enumerable.Range(0, 60).Select(static i => $"d{i / 4:00}/{i % 4}")];

    [Theory]
    [InlineData(0, null)]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Pages_WakeNoBucket_AndNeedNoTurn(int addedSilos, bool? hasSlowTables)
    {
        var settings = new ClusterSettings { BucketCount = 16, Spares = addedSilos };
        settings.Buckets.Tables = hasSlowTables is { } isSlow ? new() { ChangeBytes = 1, CacheBytes = 0, IsSlow = isSlow } : new();
        using var store = new VirtualCluster(settings);
        Fill(store);
        if (addedSilos > 0)
        {
            store.AddSilo(4, seed: 1);
            store.AwaitBalance();
        }

        Sleep(store);
        Assert.Equal(hasSlowTables is not null, store[1].Buckets.TableStatistics?.Tables > 0);
        var turns = store.Running.Sum(number => store[number].Buckets.TurnCount);
        Assert.All(store.Running, number => AssertLists(store, number));
        Assert.True(IsAsleep(store));
        Assert.Equal(turns, store.Running.Sum(number => store[number].Buckets.TurnCount));
    }

    [Fact]
    public void Pages_WakeNoBucket_WhenTheLocalReplicasAreWitnesses()
    {
        using var store = new VirtualCluster();
        store.PutKeyspace(new KeyspaceWish("orders") { Buckets = 4, Policy = new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" } });
        Fill(store, "orders");
        Sleep(store);
        AssertLists(store, 3, "orders");
        Assert.True(IsAsleep(store));
    }

    [Fact]
    public void Page_TakesOneRoundTrip_WhenADatacenterIsSilent()
    {
        using var store = new VirtualCluster(new() { Latency = TimeSpan.FromMilliseconds(20), Buckets = new() { MaxAwakeBuckets = 0 } });
        Fill(store);
        Sleep(store);
        store.Cut(2);
        Assert.InRange(KeyspaceCalls.TimeOf(store, () => Assert.Equal(Keys, List(store, 1, 100))).TotalMilliseconds, 40, 79);
    }

    [Fact]
    public void Pages_AreComplete_WhenThePeersDoNotReportTheirLogs()
    {
        using var store = new VirtualCluster();
        Fill(store);
        Sleep(store);
        foreach (var number in store.Numbers)
        {
            store[number].Buckets.SiloCalls.Handle(SiloTopic.LogEnds, static _ => throw new StoreException(ErrorCode.BadRequest, "The topic is unknown."));
        }

        AssertLists(store, 1);
        Assert.False(IsAsleep(store));
    }

    [Fact]
    public void Page_ShowsEveryAcknowledgedTransaction_ThroughEveryDatacenter()
    {
        using var store = new VirtualCluster();
        foreach (var (round, keys) in Keys.Chunk(2).Index())
        {
            var transaction = new Transaction([], [.. keys.Select(static key => KeyspaceCalls.PutOf(key, key))]);
            Assert.Equal(WriteStatus.Applied, KeyspaceCalls.Commit(store, 1, Default, transaction).Status);
            Assert.Equal(Keys[..(2 * (round + 1))], List(store, 1 + (round % 3), 100));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Page_IsNeverStale_WhenTheLocalReplicasSleptThroughWrites(bool restartsPeers)
    {
        using var store = new VirtualCluster();
        Fill(store);
        Sleep(store);
        store.Cut(3);
        Assert.Equal(ReadStatus.Unavailable, store.Execute(3, new ScanPageRequest(new ScanRequest(NamespaceId.Default))).Status);
        KeyspaceCalls.Write(store, 1, Default, "late", "late");
        store.World.RunFor(TimeSpan.FromSeconds(30));
        foreach (var number in store.Numbers.Take(restartsPeers ? 2 : 0))
        {
            store.Kill(number);
            store.Start(number);
            store.World.RunFor(TimeSpan.FromSeconds(5));
        }

        store.Heal(3);
        store.RunUntil(() => store[3].Buckets.IsReachable(VirtualCluster.IdOf(1)));
        Assert.Equal([.. Keys, "late"], List(store, 3, 100));
    }

    /// <summary>Near the leaders, replicas are ahead of the router. Far from them, the router learns of a split before its replica has applied it.</summary>
    [Theory]
    [InlineData(ReadConsistency.Linearizable)]
    [InlineData(ReadConsistency.Eventual)]
    public void List_RefusesALaterStateAndAnEarlierState_WhileBucketsSplit(ReadConsistency consistency)
    {
        using var store = new VirtualCluster(new() { BucketCount = 2, DiskTime = TimeSpan.FromMilliseconds(10) });
        Fill(store);
        Sleep(store);
        store.Run(1, () => store[1].Splits.SplitAsync(Default, 8, false, default));
        for (var round = 0; store[1].Splits.Describe(Default).Buckets < 8; round++)
        {
            Assert.True(round < 2000, "The split has not finished.");
            AssertLists(store, 1 + (round % 3), Default, consistency);
            store.World.RunFor(TimeSpan.FromMilliseconds(20));
        }

        Sleep(store);
        AssertLists(store, 2, Default, consistency);
        Assert.True(IsAsleep(store));
    }

    [Fact]
    public void Cursor_Continues_AndSilosRefuseOtherCounts_AfterASplit()
    {
        using var store = new VirtualCluster();
        Fill(store);
        var request = new ScanRequest(NamespaceId.Default, limit: 25);
        var next = store.Execute(1, new ScanPageRequest(request)).Next!.Value;
        store.Run(1, () => store[1].Splits.SplitAsync(Default, 8, false, default));
        store.RunUntil(() => store[1].Buckets.Placement.BucketCount.Value == 8);
        Assert.Equal(Keys[25..], List(store, 2, 10, start: next));

        Sleep(store);
        var scan = new SiloScan(request, [(new BucketId(0), 0), (new BucketId(1), 1), (new BucketId(2), 2)], TimeSpan.FromSeconds(1));
        var answer = store.Run(1, () => ((IBucketClient)store[1].Buckets).Scans!.ScanAsync(VirtualCluster.IdOf(2), scan));
        Assert.Equal([0u, 2u], answer!.Unread.Select(static bucket => bucket.Number));
    }

    private static void Fill(VirtualCluster store, string keyspace = Default)
    {
        Array.ForEach(Keys, key => KeyspaceCalls.Write(store, 1, keyspace, key, key));

        // This loads the buckets that have no key.
        AssertLists(store, 1, keyspace);
    }

    private static bool IsAsleep(VirtualCluster store) => store.Running.All(number => store[number].Buckets.Activity is (_, 0));

    private static void Sleep(VirtualCluster store)
    {
        for (var deadline = store.Now + TimeSpan.FromMinutes(2); !IsAsleep(store); store.World.RunFor(TimeSpan.FromSeconds(4)))
        {
            Assert.True(store.Now < deadline, "The buckets do not sleep.");
        }
    }

    private static void AssertLists(VirtualCluster store, int through, string keyspace = Default, ReadConsistency level = ReadConsistency.Linearizable)
    {
        Assert.Equal(Keys, List(store, through, 25, keyspace, level));
        Assert.Equal(Enumerable.Reverse(Keys), List(store, through, 25, keyspace, level, isDescending: true));
        Assert.Equal(Keys.Select(static key => key[..4]).Distinct(), List(store, through, 8, keyspace, level, "/"));
        var count = new ScanRequest(NamespaceId.Default, "d1"u8.ToArray(), consistency: level).ToCount();
        Assert.Equal(20, store.Execute(through, new ScanPageRequest(count), keyspace).Totals?.Count);
    }

    private static List<string> List(
        VirtualCluster store, int through, int limit, string keyspace = Default, ReadConsistency level = ReadConsistency.Linearizable, string delimiter = "",
        ReadOnlyMemory<byte> start = default, bool isDescending = false)
    {
        List<string> entries = [];
        for (ReadOnlyMemory<byte>? next = start; next is { } from;)
        {
            var request = new ScanRequest(NamespaceId.Default, limit: limit, consistency: level)
            {
                Delimiter = Encoding.UTF8.GetBytes(delimiter),
                IsDescending = isDescending,
            }.ContinueAt(from);
            var page = store.Execute(through, new ScanPageRequest(request), keyspace);
            Assert.Equal(ReadStatus.Found, page.Status);
            Assert.True(page.Next is null || page.Records.Length == limit, $"A page of {limit} has {page.Records.Length} records.");
            Assert.All(page.Records, static record => Assert.Equal(record.Key.Bytes.ToArray(), record.Value.ToArray()));
            entries.AddRange(page.Records.Select(record => Encoding.UTF8.GetString(request.StartOf(record.Key.Bytes).Span)));
            next = page.Next;
        }

        return entries;
    }
}
