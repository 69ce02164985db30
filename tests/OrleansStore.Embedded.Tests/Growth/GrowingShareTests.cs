using OrleansStore.Embedded.Testing;
using OrleansStore.Embedded.Tests.Transactions;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using static OrleansStore.Embedded.Tests.Growth.GrowingKeyspaceTests;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Growth;

/// <summary>The logs, windows and reserves of a bucket follow its share of a growing keyspace.</summary>
[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class GrowingShareTests
{
    private const string Orders = "orders";
    private const int ValueBytes = 200_000;

    [Theory, InlineData(1), InlineData(2)]
    public void Witness_KeepsEveryWrite(int inUse)
    {
        using var store = new VirtualCluster(new() { BucketCount = 1 });
        Put(store, 1, new KeyspaceWish(Orders) { Policy = new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" } });
        Split(store, Orders, inUse);
        Write(store, 1, Orders, "first", "1");
        store.World.RunFor(TimeSpan.FromSeconds(5));
        store.Kill(2);

        var keys = Enumerable.Range(0, inUse * 110).Select(static number => $"key{number}").ToList();
        keys.ForEach(key => Write(store, 1, Orders, key, new string('x', ValueBytes)));
        store.Kill(1);
        store.Start(2);
        store.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.All(keys, key => Assert.Equal(ValueBytes, Read(store, 2, Orders, key)?.Length));
    }

    [Fact]
    public void DistantLeader_CommitsLargePuts_AsFastAs64Buckets()
    {
        var (one, many, growing) = (Measure(buckets: 1), Measure(buckets: 64), Measure(buckets: null));

        Assert.True(growing < one && growing <= 1.1 * many, $"One bucket takes {one}, 64 take {many}, and a growing keyspace {growing}.");

        static TimeSpan Measure(int? buckets)
        {
            using var store = new VirtualCluster(new() { BucketCount = 1, Latency = TimeSpan.FromMilliseconds(150) }, starts: false);
            store.Network.WindowBytes = 64 << 20;
            Start(store, buckets);
            Time(valueBytes: 1);
            Time(valueBytes: 1);
            return Time(ValueBytes);

            TimeSpan Time(int valueBytes)
            {
                var writes = Enumerable.Range(0, 70).Select(key => new CommitRequest(Transaction.Of(Operation.Put(Key(key), new byte[valueBytes])), default));
                return TimeOf(store, () => Assert.All(
                    store.Run(1, () => Task.WhenAll(writes.Select(write => store.ExecuteAsync(1, write, Orders)))),
                    static reply => Assert.Equal(WriteStatus.Applied, reply.Result.Status)));
            }
        }
    }

    [Theory, InlineData(1), InlineData(3)]
    public void History_GivesWay_BeforeAPutIsRefused(int datacenters)
    {
        using var store = CreateSmall(datacenters, volumeBytes: 120 << 20);

        PutRandom(store, Enumerable.Repeat(0, 400));

        store.RunUntil(() => store[datacenters].Buckets.Shortage is null);
        Assert.Equal(1, store[1].Splits.Describe(Orders).Buckets);
    }

    [Fact]
    public void ExtraHistory_OfASleepingBucket_GivesWayToAnotherKeyspace()
    {
        using var store = CreateSmall(datacenters: 1, volumeBytes: 400 << 20);
        PutRandom(store, Enumerable.Repeat(0, 100));
        store.World.RunFor(TimeSpan.FromSeconds(15));

        var space = store[1].Buckets.Storage.Statistics.Space;
        store.DiskOf(1).ForeignBytes = space.AvailableBytes - space.ReserveBytes + (1 << 20);
        store.RunUntil(() => store[1].Buckets.Shortage is not null);

        store.RunUntil(() => store[1].Buckets.Shortage is null && store[1].Buckets.HasRoom(store[1].Buckets.Local));
        Write(store, 1, "default", "key", "value");
    }

    [Fact]
    public void Keyspace_Doubles_WhileItsDiskHasRoom()
    {
        using var store = CreateSmall(datacenters: 1, volumeBytes: 160 << 20);

        // The volume holds about 350 records in 64 buckets. One bucket could not be rewritten with half as many.
        PutRandom(store, Enumerable.Range(0, 300));

        Assert.InRange(store[1].Splits.Describe(Orders).Buckets, 4, 16);
    }

    [Theory, InlineData(1), InlineData(2)]
    public void SeededRequests_GetTheResponsesOf64Buckets(ulong seed) => Assert.Equal(RunSeed(seed, buckets: 64), RunSeed(seed, buckets: null));

    [Theory, InlineData(3), InlineData(4), InlineData(5), InlineData(6), InlineData(7), InlineData(8), Trait("Category", "Long")]
    public void SeededRequests_GetTheResponsesOf64Buckets_WithMoreSeeds(ulong seed) => SeededRequests_GetTheResponsesOf64Buckets(seed);

    /// <summary>Sends requests to small silos through doublings, an outage of dc2, and the loss of dc1 at its end. Describes each response.</summary>
    private static List<string> RunSeed(ulong seed, int? buckets)
    {
        var options = new SiloOptions { Tables = new() { ChangeBytes = 8 << 20, CacheBytes = 1 << 20 } };
        using var store = new VirtualCluster(new() { Seed = seed, BucketCount = 1, Buckets = options }, starts: false);
        store.Numbers.ToList().ForEach(number => store.DiskOf(number).CapacityBytes = 300 << 20);
        Start(store, buckets, new() { Synchronous = ["dc1", "dc2"], Witness = "dc3" });
        var (random, responses) = (new SplitMix64(seed), new List<string>());
        var (transactions, bytes) = (new RandomTransactions(random), new Random((int)seed));
        Commit(store, 1, Orders, Transaction.Of(Operation.Grant(RandomTransactions.Lease, TimeSpan.FromHours(1))));

        SendAll(through: 1, count: 40);
        Double(times: random.Next(2));
        SendAll(through: 2, count: 40);
        store.World.RunFor(TimeSpan.FromSeconds(5));
        store.Kill(2);
        store.World.RunFor(TimeSpan.FromSeconds(5));
        SendAll(through: 1, count: 200);
        store.Kill(1);
        store.Start(2);
        store.World.RunFor(TimeSpan.FromSeconds(20));
        SendAll(through: 2, count: 40);
        store.Start(1);
        store.AwaitReady();
        Double(times: 1 + random.Next(2));
        SendAll(through: 1, count: 40);

        Assert.All(responses, static response => Assert.Matches("^(Applied|NotFound|rejected)", response));
        return responses;

        void Double(int times)
        {
            if (buckets is null)
            {
                Split(store, Orders, store[1].Splits.Describe(Orders).WantedBuckets << times);
            }
        }

        void SendAll(int through, int count)
        {
            for (var i = 0; i < count; i++)
            {
                var (key, value) = (Key(random.Next(150)), new byte[random.Next(2 * ValueBytes)]);
                bytes.NextBytes(value);
                var transaction = random.Next(8) switch
                {
                    0 => transactions.Next(),
                    1 => Transaction.Of(Operation.Delete(key)),
                    2 => Transaction.Of(Operation.Put(key, value), Guard.NotExists(key)),
                    _ => Transaction.Of(Operation.Put(key, value)),
                };
                store.World.RunFor(TimeSpan.FromMilliseconds(20));
                responses.Add(AnyBucketsTests.Show(Commit(store, through, Orders, transaction)));
            }
        }
    }

    private static StoreKey Key(int number) => StoreKey.FromText($"key{number}");

    /// <summary>Creates a store whose last datacenter has a small disk.</summary>
    private static VirtualCluster CreateSmall(int datacenters, long volumeBytes)
    {
        var store = new VirtualCluster(new() { Datacenters = datacenters, BucketCount = 1 }, starts: false);
        store.DiskOf(datacenters).CapacityBytes = volumeBytes;
        Start(store, buckets: null);
        return store;
    }

    private static void Start(VirtualCluster store, int? buckets, KeyspacePolicy? policy = null)
    {
        store.Numbers.ToList().ForEach(number => store.Start(number));
        store.AwaitReady();
        Put(store, 1, new KeyspaceWish(Orders) { Buckets = buckets, Primary = "dc1", Policy = policy ?? new() });
    }

    private static void PutRandom(VirtualCluster store, IEnumerable<int> keys)
    {
        var random = new Random(1);
        foreach (var (done, key) in keys.Index())
        {
            var value = new byte[ValueBytes];
            random.NextBytes(value);
            store.World.RunFor(TimeSpan.FromMilliseconds(50));
            var status = Commit(store, 1, Orders, Transaction.Of(Operation.Put(Key(key), value))).Status;
            Assert.True(status == WriteStatus.Applied, $"{status} after {done} puts into {store[1].Splits.Describe(Orders)}: {store[1].Buckets.Shortage}");
        }
    }
}
