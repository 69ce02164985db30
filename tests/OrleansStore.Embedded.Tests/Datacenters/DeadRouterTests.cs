using OrleansStore.Consensus;
using OrleansStore.Embedded.Testing;
using Xunit.Abstractions;

namespace OrleansStore.Embedded.Tests.Datacenters;

/// <summary>What is left of a transaction over two buckets whose router dies: the leaders of the buckets conclude it among themselves.</summary>
public sealed class DeadRouterTests(ITestOutputHelper output)
{
    // Each time the router dies a little later: before its questions have arrived, between the two, when both buckets have voted, while they are told.
    private const int Rounds = 30;
    private static readonly TimeSpan Step = TimeSpan.FromMicroseconds(300);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <param name="leads">Whether the router's datacenter leads one of the buckets, which then first needs another leader.</param>
    [Theory, Trait("Category", "Simulation"), Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public void Keys_AreSoonFree_OnceTheirBucketsHaveLeaders(bool leads)
    {
        var times = new List<TimeSpan>();
        for (var round = 0; round < Rounds; round++)
        {
            using var cluster = new VirtualCluster(
                new() { Seed = (ulong)round, BucketCount = 8, Latency = TimeSpan.FromMilliseconds(1), DiskTime = TimeSpan.FromMilliseconds(2) });
            times.Add(MeasureAfterDeath(cluster, leads, Step * round));
        }

        output.WriteLine(
            $"after the router died keys were locked for {times.Max().TotalMilliseconds:F0} ms at most, "
            + $"{times.Order().ElementAt(Rounds / 2).TotalMilliseconds:F0} ms in the median");

        // At worst the time that is left to the router, and a round of questions.
        Assert.InRange(times.Max(), TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1));
        Assert.InRange(times.Order().ElementAt(Rounds / 2), TimeSpan.Zero, TimeSpan.FromMilliseconds(500));
    }

    private static TimeSpan MeasureAfterDeath(VirtualCluster cluster, bool leads, TimeSpan diesAfter)
    {
        var world = cluster.World;
        StoreKey[] keys = [.. Enumerable.Range(0, 100).Select(i => StoreKey.FromText($"left-{i}"))];
        foreach (var key in keys.DistinctBy(BucketOf))
        {
            // Awake, with a leader.
            Assert.Equal(WriteStatus.Applied, world.Await(PutAsync(key), Patience));
        }

        // The leader of one bucket, or of none of the two.
        var leaders = keys.DistinctBy(BucketOf).ToDictionary(BucketOf, LeaderOf);
        var router = cluster.Numbers.Skip(1)
            .First(datacenter => leaders.Values.Count(leader => leader != datacenter) > 1 && (!leads || leaders.ContainsValue(datacenter)));
        var first = keys.First(key => leaders[BucketOf(key)] != router);
        var second = keys.First(key => BucketOf(key) != BucketOf(first) && leaders[BucketOf(key)] == router == leads);
        StoreKey[] probes = [.. new[] { first, second }.Select(locked => keys.Last(key => BucketOf(key) == BucketOf(locked)))];
        _ = WriteAsync(cluster, router, new Transaction([], [Put(first), Put(second)]));
        world.RunFor(diesAfter);
        cluster.Kill(router);

        var (isFree, hasLeader) = (Task.WhenAll(PutAsync(first), PutAsync(second)), Task.WhenAll(probes.Select(probe => PutAsync(probe))));
        Assert.All(world.Await(hasLeader, Patience), status => Assert.Equal(WriteStatus.Applied, status));
        var from = world.Time;
        Assert.All(world.Await(isFree, Patience), status => Assert.Equal(WriteStatus.Applied, status));
        return world.Time - from;

        BucketId BucketOf(StoreKey key) => cluster[1].Buckets.Placement.BucketOf(key.Namespace, key.Bytes.Span);

        int LeaderOf(StoreKey key) => cluster.Numbers.FirstOrDefault(number => cluster[number].Buckets.StatusOf(BucketOf(key)) is { Role: RaftRole.Leader });

        Task<WriteStatus> PutAsync(StoreKey key) => WriteAsync(cluster, 1, Transaction.Of(Put(key)));
    }

    private static Operation Put(StoreKey key) => Operation.Put(key, "1"u8.ToArray());

    private static Task<WriteStatus> WriteAsync(VirtualCluster cluster, int through, Transaction transaction) => cluster.Begin(
        through, async () => (await cluster[through].Store.WriteAsync(transaction, default, ClusterCalls.Context, CancellationToken.None)).Result.Status);
}
