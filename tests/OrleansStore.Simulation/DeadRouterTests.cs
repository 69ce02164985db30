using System.Security.Claims;
using OrleansStore.Consensus;
using OrleansStore.Service;
using OrleansStore.Service.Routing;
using OrleansStore.Storage.Testing;
using Xunit.Abstractions;

namespace OrleansStore.Simulation;

/// <summary>What is left of a transaction over two buckets whose router dies: the leaders of the buckets conclude it among themselves.</summary>
public sealed class DeadRouterTests(ITestOutputHelper output)
{
    // Each time the router dies a little later: before its questions have arrived, between the two, when both buckets have voted, while they are told.
    private const int Rounds = 30;
    private static readonly TimeSpan Step = TimeSpan.FromMicroseconds(300);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly ClaimsPrincipal _principal = new(new ClaimsIdentity());
    private ulong _lastMark = 0xE000UL << 32;

    /// <param name="leads">Whether the router's datacenter leads one of the buckets, which then first needs another leader.</param>
    [Theory, Trait("Category", "Simulation")]
    [InlineData(false)]
    [InlineData(true)]
    public void Keys_AreSoonFree_OnceTheirBucketsHaveLeaders(bool leads)
    {
        using var alone = new NoContext();
        var times = new List<TimeSpan>();
        for (var round = 0; round < Rounds; round++)
        {
            // Seeds without clocks that are off, and with one release.
            using var cluster = new SimCluster((16 * (ulong)round) + 1, SimEdition.Steady);
            cluster.RunQuietly(TimeSpan.FromSeconds(5));
            times.Add(MeasureAfterDeath(cluster, leads, Step * round));
        }

        output.WriteLine(
            $"after the router died keys were locked for {times.Max().TotalMilliseconds:F0} ms at most, "
            + $"{times.Order().ElementAt(Rounds / 2).TotalMilliseconds:F0} ms in the median");

        // At worst the time that is left to the router, and a round of questions.
        Assert.InRange(times.Max(), TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1));
        Assert.InRange(times.Order().ElementAt(Rounds / 2), TimeSpan.Zero, TimeSpan.FromMilliseconds(500));
    }

    private TimeSpan MeasureAfterDeath(SimCluster cluster, bool leads, TimeSpan diesAfter)
    {
        var world = cluster.World;
        StoreKey[] keys = [.. Enumerable.Range(0, 100).Select(i => StoreKey.FromText($"left-{i}"))];
        foreach (var key in keys.DistinctBy(cluster.BucketOf))
        {
            // Awake, with a leader.
            Assert.Equal(WriteStatus.Applied, world.Await(PutAsync(cluster.Datacenters[0], key), Patience));
        }

        // The leader of one bucket, or of none of the two.
        var leaders = keys.DistinctBy(cluster.BucketOf).ToDictionary(cluster.BucketOf, key => LeaderOf(cluster, key));
        var router = cluster.Datacenters.Skip(1)
            .First(datacenter => leaders.Values.Count(leader => leader != datacenter) > 1 && (!leads || leaders.ContainsValue(datacenter)));
        var first = keys.First(key => leaders[cluster.BucketOf(key)] != router);
        var second = keys.First(key => cluster.BucketOf(key) != cluster.BucketOf(first) && leaders[cluster.BucketOf(key)] == router == leads);
        StoreKey[] probes = [.. new[] { first, second }.Select(locked => keys.Last(key => cluster.BucketOf(key) == cluster.BucketOf(locked)))];
        _ = WriteAsync(router, new Transaction([], [Put(first), Put(second)]));
        world.RunUntil(world.Time + diesAfter);
        router.Crash(CrashLoss.Random);

        var other = cluster.Datacenters[0];
        var (isFree, hasLeader) = (Task.WhenAll(PutAsync(other, first), PutAsync(other, second)), Task.WhenAll(probes.Select(probe => PutAsync(other, probe))));
        Assert.All(world.Await(hasLeader, Patience), status => Assert.Equal(WriteStatus.Applied, status));
        var from = world.Time;
        Assert.All(world.Await(isFree, Patience), status => Assert.Equal(WriteStatus.Applied, status));
        return world.Time - from;
    }

    private static SimDatacenter? LeaderOf(SimCluster cluster, StoreKey key) =>
        cluster.Datacenters.FirstOrDefault(
            datacenter => datacenter.Silo!.IsActive(cluster.BucketOf(key)) && datacenter.Silo.StatusOf(cluster.BucketOf(key)) is { Role: RaftRole.Leader });

    // The checkers know each put by its mark.
    private Operation Put(StoreKey key) => Operation.Put(key, SimMarks.ToValue(++_lastMark));

    private Task<WriteStatus> PutAsync(SimDatacenter datacenter, StoreKey key) => WriteAsync(datacenter, Transaction.Of(Put(key)));

    private Task<WriteStatus> WriteAsync(SimDatacenter datacenter, Transaction transaction) => Task.Factory.StartNew(
        async () => (
            await datacenter.Store!.WriteAsync(
                transaction, default, new RequestContext(TimeSpan.FromSeconds(10), _principal), CancellationToken.None)).Result.Status,
        CancellationToken.None,
        TaskCreationOptions.None,
        datacenter.Scheduler).Unwrap();
}
