using System.Diagnostics;
using OrleansStore.Client;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Status;

namespace OrleansStore.Grains.Tests;

/// <summary>Clusters that die and come back, and the links and clients that notice.</summary>
[Trait("Category", "Integration")]
public sealed class FailureTests
{
    [Fact]
    public async Task Store_GoesOn_WhenAClusterIsKilled_AndTheClusterCatchesUpOnReturn()
    {
        await using var clusters = await ThreeClusters.StartAsync();
        await PutAsync(clusters.Client(0), "1");

        await clusters.KillAsync(0);
        await AssertRetryIsAppliedOnceAsync(clusters.InSilo(1));
        await PutAsync(clusters.Client(1), "2");
        await AssertWritesDoNotWaitAsync(clusters.Client(1), "2");
        await clusters.StartClusterAsync(0);
        await clusters.ReadyAsync();

        Assert.Equal("2", await clusters.Client(0).GetTextAsync("key-0"));
        await Until.TrueAsync(
            "the replicas that came back have caught up",
            async () => (await clusters.Client(0).GetAsync(StoreKey.FromText("key-7"), ReadOptions.Eventual))?.GetText() == "2");
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Leadership_IsHandedOver_BeforeASiloStopsCleanly()
    {
        await using var clusters = await ThreeClusters.StartAsync();
        await PutAsync(clusters.Client(0), "1");
        var store = clusters.Engine(2).Store;
        await Until.TrueAsync("dc3 leads", async () => (await LedAsync()).Count > 0);

        await clusters.StopAsync(2);

        Assert.Empty(await LedAsync());
        await PutAsync(clusters.Client(1), "2");

        async Task<List<BucketStatus>> LedAsync() => [.. (await store.GetStatusAsync()).Buckets.Where(bucket => bucket.State == "leader")];
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Links_ComeBack_WhenTheirConnectionsWentSilentForGood()
    {
        await using var clusters = await ThreeClusters.StartAsync(isLastProxied: true);
        await PutAsync(clusters.Client(0), "1");

        clusters.Proxy.Strand();

        await Until.TrueAsync("the silence is noticed", async () => !await IsLinkedAsync());
        await Until.TrueAsync("the links are up again", IsLinkedAsync, seconds: 60);
        (await clusters.InSilo(2).PutTextAsync("after", "1")).ThrowIfNotApplied();

        async Task<bool> IsLinkedAsync() =>
            (await clusters.Engine(0).Store.GetStatusAsync()).Links.Single(link => link.Peer.Value == ThreeClusters.Size).State == LinkState.Up;
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Watch_MissesNothing_WhenTheClusterItGoesThroughIsKilledAgainAndAgain()
    {
        await using var clusters = await ThreeClusters.StartAsync();
        await PutAsync(clusters.Client(0), "0");
        var request = WatchRequest.ForRange(NamespaceId.Default, "key-"u8.ToArray());
        List<(BucketId, Revision)> told = [];
        for (var round = 0; round < ThreeClusters.Size; round++)
        {
            var (datacenter, expected) = (round % ThreeClusters.Size, (16 * round) + 8);
            using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            var began = new TaskCompletionSource();
            var watching = WatchAsync(round % 2 == 0 ? clusters.InSilo(datacenter) : clusters.Client(datacenter), expected, began, stop.Token);
            await began.Task;

            // The first half comes through this cluster, the second half while nobody watches.
            await PutAsync(clusters.Client(datacenter), $"{round}", 0, 8);
            await watching;
            await clusters.KillAsync(datacenter);
            await PutAsync(clusters.Client((datacenter + 1) % ThreeClusters.Size), $"{round}", 8, 16);
            await clusters.StartClusterAsync(datacenter);
            await clusters.ReadyAsync();
        }

        Assert.Equal(told.Distinct().Count(), told.Count);
        Assert.All(told.GroupBy(each => each.Item1), bucket => Assert.Equal(bucket.Select(each => each.Item2).Order(), bucket.Select(each => each.Item2)));

        async Task WatchAsync(IStore store, int count, TaskCompletionSource began, CancellationToken cancellationToken)
        {
            await foreach (var each in store.WatchAsync(request, cancellationToken))
            {
                request = request with { From = each.Token };
                began.TrySetResult();
                told.AddRange(each.Changes is { } changes ? [(each.Bucket, changes.Revision)] : []);
                if (told.Count >= count)
                {
                    return;
                }
            }
        }
    }

    private static async Task AssertRetryIsAppliedOnceAsync(IStore store)
    {
        var written = (await store.PutTextAsync("key-3", "2", options: new WriteOptions { IdempotencyKey = "once" })).ThrowIfNotApplied();
        var again = (await store.PutTextAsync("key-3", "2", options: new WriteOptions { IdempotencyKey = "once" })).ThrowIfNotApplied();

        Assert.Equal(written.Revision, again.Revision);
    }

    /// <summary>Messages to a dead cluster are dropped, not awaited, so the two others answer as fast as before.</summary>
    private static async Task AssertWritesDoNotWaitAsync(IStore store, string value)
    {
        List<TimeSpan> times = [];
        for (var i = 0; i < 100; i++)
        {
            var watch = Stopwatch.StartNew();
            (await store.PutTextAsync($"key-{i % 16}", value)).ThrowIfNotApplied();
            times.Add(watch.Elapsed);
        }

        // A busy machine delays a few writes. A turn that waits for the dead cluster would delay all of them.
        times.Sort();
        Assert.True(times[90] < TimeSpan.FromSeconds(1), $"With a cluster gone the ten slowest of 100 writes took {times[90]} and more, up to {times[^1]}.");
    }

    private static async Task PutAsync(IStore store, string value, int first, int end)
    {
        for (var i = first; i < end; i++)
        {
            (await store.PutTextAsync($"key-{i}", value)).ThrowIfNotApplied();
        }
    }

    private static async Task PutAsync(IStore store, string value)
    {
        for (var i = 0; i < 16; i++)
        {
            (await store.PutTextAsync($"key-{i}", value)).ThrowIfNotApplied();
        }
    }
}
