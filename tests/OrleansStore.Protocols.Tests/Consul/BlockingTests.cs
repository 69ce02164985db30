using System.Net;
using Consul;
using OrleansStore.Consul.Tests.Support;

namespace OrleansStore.Consul.Tests;

[Trait("Category", "Integration")]
public sealed class BlockingTests(ConsulFixture store) : IClassFixture<ConsulFixture>
{
    private IKVEndpoint KV => store.Client.KV;

    // Consul issues 1244 and 3890: with one index for everything, every write woke every query.
    [Fact]
    public Task Write_WakesOnlyTheQueriesThatItConcerns() => CountWakeupsAsync(queries: 40);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Write_WakesOnlyTheQueriesThatItConcerns_Among5000() => CountWakeupsAsync(queries: 5000);

    // Consul issue 195: the index of a tree stood still or fell when a key was deleted.
    [Fact]
    public async Task Tree_ReportsADeletion_ThatHappenedBetweenTwoQueries()
    {
        await KV.Put(new("between/old"));
        await KV.Put(new("between/new"));
        var before = await KV.List("between/");
        await KV.Delete("between/new");

        var after = await KV.List("between/", new QueryOptions { WaitIndex = before.LastIndex });

        Assert.Equal("between/old", Assert.Single(after.Response).Key);
        Assert.True(after.LastIndex > before.LastIndex);
    }

    [Theory]
    [InlineData("")]
    [InlineData("&recurse")]
    public async Task IndexOfAnotherStore_DoesNotHideAChange(string parameters)
    {
        await KV.Delete("future/a");
        var waiting = store.SendAsync("GET", $"kv/future/a?index={ulong.MaxValue}&wait=10m{parameters}");
        await store.WaitForBlockedAsync(1);

        await KV.Put(new("future/a"));

        Assert.Equal(200, (await waiting).Status);
    }

    [Fact]
    public async Task Query_ReturnsTheUnchangedKey_AfterItsWait()
    {
        await KV.Put(new("quiet/a"));
        var index = (await KV.Get("quiet/a")).LastIndex;

        Assert.Equal(index, (await KV.Get("quiet/a", new QueryOptions { WaitIndex = index, WaitTime = TimeSpan.FromMilliseconds(20) })).LastIndex);
    }

    [Fact]
    public async Task Query_StopsWaiting_WhenItsCallerVanishes()
    {
        using var leaving = new CancellationTokenSource();
        var index = (await KV.Get("left/a")).LastIndex;
        var waiting = Task.WhenAll(
            store.Http.GetAsync($"kv/left/a?index={index}", leaving.Token), store.Http.GetAsync($"health/service/left?index={index}", leaving.Token));
        await store.WaitForBlockedAsync(2);

        await leaving.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await store.WaitForBlockedAsync(0);
    }

    [Fact]
    public async Task WaitingQueries_HoldNoSlot_AndAreAnsweredWhenTheServerStops()
    {
        var front = await store.ServeConsulAsync(new() { MaxConcurrentRequests = 1 });
        var (root, index) = ($"{front.Urls.First()}/v1", (await KV.Get("stop/a")).LastIndex);
        var key = store.Http.GetAsync($"{root}/kv/stop/a?index={index}");
        await store.WaitForBlockedAsync(1);
        var service = store.Http.GetAsync($"{root}/health/service/stop?index={index}");
        await store.WaitForBlockedAsync(2);

        Assert.Equal(200, (await store.SendAsync("PUT", $"{root}/kv/stop/b")).Status);
        await front.StopAsync();

        Assert.Equal((HttpStatusCode.NotFound, HttpStatusCode.OK), ((await key).StatusCode, (await service).StatusCode));
    }

    // A tenth of the queries are for services, and a tenth for trees. All of them also wait for one more write at the end.
    private async Task CountWakeupsAsync(int queries)
    {
        var (name, tenth) = ($"many{queries}", queries / 10);
        await store.WaitForBlockedAsync(0);
        await store.Client.Agent.ServiceRegister(new() { Name = $"{name}-other" });
        await KV.Txn([new($"{name}/unrelated", KVTxnVerb.Set)]);
        var index = (await KV.Keys(name)).LastIndex;
        var paths = Enumerable.Range(0, queries).Select(i => i < tenth ? $"health/service/{name}-{Math.Min(i, 2)}?"
            : i < 2 * tenth ? $"kv/{name}/tree{i - tenth}/?recurse&"
            : $"kv/{name}/key{Math.Min(i - (2 * tenth), tenth)}?");
        List<Task<(int Status, string Body)>> waiting = [];
        foreach (var batch in paths.Chunk(250))
        {
            waiting.AddRange(batch.Select(path => store.SendAsync("GET", $"{path}index={index}&wait=10m")));
            await store.WaitForBlockedAsync(waiting.Count);
        }

        var wakeups = await store.ReadMetricAsync("wakeups");
        await KV.Put(new($"{name}/elsewhere"));
        await KV.Put(new($"{name}/key1"));
        await KV.Put(new($"{name}/tree1/leaf"));
        await store.Client.Agent.ServiceRegister(new() { Name = $"{name}-1" });

        Assert.All(await Task.WhenAll(waiting[1], waiting[tenth + 1], waiting[(2 * tenth) + 1]), static answer => Assert.Equal(200, answer.Status));
        Assert.Equal(3, await store.ReadMetricAsync("wakeups") - wakeups);
        Assert.Equal(queries - 3, await store.ReadMetricAsync("blocked"));

        // Seven tenths wait for the same key.
        await Task.WhenAll(Enumerable.Range(0, 3).Select(i => store.Client.Agent.ServiceRegister(new() { Name = $"{name}-{i}" })));
        foreach (var batch in Enumerable.Range(0, tenth + 1).SelectMany(i => (string[])[$"{name}/key{i}", $"{name}/tree{i}/leaf"]).Chunk(128))
        {
            await KV.Txn([.. batch.Select(static key => new KVTxnOp(key, KVTxnVerb.Set))]);
        }

        Assert.All(await Task.WhenAll(waiting), static answer => Assert.Equal(200, answer.Status));
        Assert.Equal(queries, await store.ReadMetricAsync("wakeups") - wakeups);
    }
}
