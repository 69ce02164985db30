using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Replicas;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>Whole datacenters whose records are many times larger than their memory budget.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class RecordsOnDiskTests
{
    private const int Records = 300;
    private const int ValueBytes = 1000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Records_SurviveACrashOfAllDatacenters(bool isSlow)
    {
        using var store = new VirtualCluster(Settings(isSlow));
        Fill(store);
        AwaitTables(store);
        store.Numbers.ToList().ForEach(number => store.Kill(number));
        store.Numbers.ToList().ForEach(number => store.Start(number));
        store.AwaitReady();
        AssertRecords(store, through: 2);
    }

    [Fact]
    public void NewDatacenter_GetsEqualStates_InTables()
    {
        using var store = new VirtualCluster(Settings());
        Fill(store);
        store.Wipe(3);
        AwaitTables(store);
        AssertRecords(store, through: 3);
        BucketId[] buckets = [new(0), new(1)];
        store.RunUntil(() => buckets.All(bucket => store.Numbers.Select(number => store[number].Buckets.StatusOf(bucket)?.Applied).Distinct().Count() == 1));
        Assert.All(buckets, bucket => Assert.Single(store.Numbers.Select(number => StateHash.Compute(store[number].Buckets.ViewOf(bucket)!)).Distinct()));
    }

    [Fact]
    public void OverwrittenAndDeletedRecords_LeaveTheDisk()
    {
        using var store = new VirtualCluster(Settings() with { Datacenters = 1, ReplicationFactor = 1 });
        for (var round = 0; round < 4; round++)
        {
            Fill(store);
        }

        store.RunUntil(() => TableBytes(store, 1) < 2.3 * Records * ValueBytes);
        for (var i = Records / 10; i < Records; i++)
        {
            Write(store, Operation.Delete(KeyOf(i)));
        }

        store.RunUntil(() => TableBytes(store, 1) < Records * ValueBytes / 2);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void FailedRead_IsNeverAResult_AndTheReplicaRecovers(bool isSlow)
    {
        using var store = new VirtualCluster(Settings(isSlow) with { Datacenters = 1, ReplicationFactor = 1 });
        Fill(store);
        store.DiskOf(1).Fails = static operation => operation.Kind == DiskOperationKind.Read && IsTable(operation.Path);
        Assert.Equal(ReadStatus.Unavailable, Get(store, 1, 0).Status);
        store.DiskOf(1).Fails = null;
        AssertRecords(store, through: 1);
    }

    [Theory]
    [InlineData(8, true, WatchEventKind.Change)]
    [InlineData(30, false, WatchEventKind.Change)]
    [InlineData(30, true, WatchEventKind.Compacted)]
    public void Watch_GetsALargeRevision_OnlyIfItFitsIntoMemory(int count, bool includePrevious, WatchEventKind expected)
    {
        var options = new SiloOptions { Tables = new() { ChangeBytes = 16_384, RevisionBytes = 1 << 20 } };
        using var store = new VirtualCluster(new ClusterSettings { Datacenters = 1, ReplicationFactor = 1, BucketCount = 1, Buckets = options });
        var keys = Enumerable.Range(0, count).Select(KeyOf).ToList();
        keys.ForEach(key => Write(store, Operation.Put(key, new byte[100_000])));
        store.RunUntil(() => TableBytes(store, 1) > 0);
        List<WatchEvent> events = [];
        _ = store.Begin(1, async () =>
        {
            await foreach (var each in store[1].Store.WatchAsync(WatchRequest.ForPrefix("key") with { IncludePrevious = includePrevious }, new(), default))
            {
                events.Add(each);
            }

            return true;
        });
        store.RunUntil(() => events.Count > 0);

        store.Run(1, (datacenter, context) => datacenter.WriteAsync(new Transaction([], [.. keys.Select(Operation.Delete)]), default, context, default));

        store.RunUntil(() => events.Count > 1);
        Assert.Equal(expected, events[1].Kind);
        var changes = events[1].Changes?.Changes ?? [];
        Assert.Equal(expected == WatchEventKind.Change ? count : 0, changes.Count(change => change.Previous is not null == includePrevious));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LongLog_IsFlushedWhileItIsReplayed(bool hasTables)
    {
        using var store = new VirtualCluster(Settings() with { Datacenters = 1, ReplicationFactor = 1 });
        if (hasTables)
        {
            Fill(store);
        }

        store.DiskOf(1).Fails = static operation => operation.Kind == DiskOperationKind.Write && operation.Path.Contains("snapshots", StringComparison.Ordinal);
        Fill(store);
        store.Kill(1);
        HashSet<string> written = [];
        store.DiskOf(1).Fails = operation =>
        {
            written.UnionWith(operation.Kind == DiskOperationKind.Write ? [operation.Path] : []);
            return false;
        };

        store.Start(1);
        store.AwaitReady();

        AssertRecords(store, through: 1);
        Assert.InRange(written.Count(static path => path.Contains(".table", StringComparison.Ordinal)), 20, 2 * Records);
    }

    private static ClusterSettings Settings(bool isSlow = false) => new()
    {
        BucketCount = 2,
        Buckets = new SiloOptions
        {
            Limits = BucketLimits.Default with { MaxHistoryEvents = 5 },
            MinSnapshotLogBytes = 16_384,
            TrailingLogBytes = 0,
            Tables = new() { ChangeBytes = 16_384, CacheBytes = 0, IsSlow = isSlow },
        },
    };

    private static StoreKey KeyOf(int number) => StoreKey.FromText($"key-{number}");

    private static byte[] ValueOf(int number)
    {
        var random = new SplitMix64((ulong)number);
        return [.. Enumerable.Range(0, ValueBytes).Select(_ => (byte)random.NextUInt64())];
    }

    private static bool IsTable(string path) => path.EndsWith(".table", StringComparison.Ordinal);

    private static long TableBytes(VirtualCluster store, int number) =>
        store.DiskOf(number).Files().Where(static file => IsTable(file.Path)).Sum(static file => file.Bytes);

    private static void AwaitTables(VirtualCluster store) =>
        store.RunUntil(() => store.Numbers.All(each => TableBytes(store, each) > 0.9 * Records * ValueBytes));

    private static void Fill(VirtualCluster store)
    {
        for (var i = 0; i < Records; i++)
        {
            Write(store, Operation.Put(KeyOf(i), ValueOf(i)));
        }

        // Ticks start the flushes, and a write without a network takes no time.
        var end = store.Now + TimeSpan.FromSeconds(1);
        store.RunUntil(() => store.Now >= end);
    }

    private static void Write(VirtualCluster store, Operation operation) => Assert.Equal(
        WriteStatus.Applied, store.Run(1, (datacenter, context) => datacenter.WriteAsync(Transaction.Of(operation), default, context, default)).Result.Status);

    private static ReadResult Get(VirtualCluster store, int through, int number) =>
        store.Run(through, (datacenter, context) => datacenter.ReadAsync(KeyOf(number), ReadConsistency.Linearizable, context, default)).Result;

    private static void AssertRecords(VirtualCluster store, int through)
    {
        for (var i = 0; i < Records; i++)
        {
            Assert.Equal(ValueOf(i), Get(store, through, i).Record?.Value.ToArray());
        }
    }
}
