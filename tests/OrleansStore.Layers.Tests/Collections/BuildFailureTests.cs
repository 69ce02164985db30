using System.Net;
using OrleansStore.Layers.Benchmarks;

namespace OrleansStore.Layers.Tests.Collections;

/// <summary>Real processes die, and the keyspace doubles, while a unique index is built again and again and writers contend for its values.</summary>
[Trait("Category", "Slow"), Collection(nameof(FailureTests))]
public sealed class BuildFailureTests
{
    private const int Documents = 2000;
    private const int Addresses = 4;

    private static readonly string[] Rivals = [.. Enumerable.Range(0, 8).Select(static i => $"rival{i}")];

    private int _puts;
    private int _duplicates;
    private int _builds;

    [Fact]
    public async Task NoIndexDiffers_AndNoValueHasTwoOwners()
    {
        await using var datacenters = await OrleansProcesses.StartAsync(_ => "--buckets 2 --primary dc1");
        using var store = new HttpStore(
            new StoreClientOptions { Endpoints = [.. datacenters.Clients.Select(static each => each.Address)], Timeout = TimeSpan.FromMinutes(1) });
        using var stop = new CancellationTokenSource();
        var members = await Signups.OpenAsync(store);
        await members.PutManyAsync(Enumerable.Range(0, Documents).Select(static i => KeyValuePair.Create($"{i}", new Member($"{i}@x", "old"))));
        Task[] work =
        [
            .. Rivals.Select(id => RepeatAsync(() => ContendAsync(members, id), stop.Token)),
            RepeatAsync(() => CheckOwnersAsync(store), stop.Token),
            RepeatAsync(() => RebuildAsync(members), stop.Token),
        ];

        await MoreWritesAsync();
        Assert.InRange((await datacenters.Clients[1].SendAsync("POST", "/v1/split?buckets=4")).Status, HttpStatusCode.OK, HttpStatusCode.Accepted);
        await datacenters[0].KillAsync();
        await MoreWritesAsync();
        datacenters.Start(0);
        await Until.TrueAsync("the keyspace has doubled", async () => (await store.ListKeyspacesAsync())[0].Buckets == 4);
        await MoreWritesAsync();
        await stop.CancelAsync();
        await Task.WhenAll(work);

        Assert.Empty((await members.VerifyAsync()).Problems);
        Assert.Equal((Documents, await members.CountAsync()), (await members.By("team").Equal("old").CountAsync(), await members.By("email").CountAsync()));
        Assert.True(_builds > 0 && _duplicates > 0);

        async Task MoreWritesAsync()
        {
            var goal = Volatile.Read(ref _puts) + 30;
            await Until.TrueAsync("puts are applied", () => Task.FromResult(work.Any(static each => each.IsCompleted) || Volatile.Read(ref _puts) >= goal));
        }
    }

    private static async Task RepeatAsync(Func<Task> step, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await step();
        }
    }

    private static async Task CheckOwnersAsync(HttpStore store)
    {
        var result = await store.CommitAsync(new Transaction([], [.. Rivals.Select(static id => Operation.Get($"members/@doc/{id}"))]));
        Assert.Distinct(result.ThrowIfNotApplied().Results.SelectMany(static step => step.Items).Select(static item => Convert.ToHexString(item.Value.Span)));
    }

    private async Task ContendAsync(DocumentCollection<Member> members, string id)
    {
        try
        {
            await members.PutAsync(id, new Member($"shared{Random.Shared.Next(Addresses)}@x", "rivals"));
            Interlocked.Increment(ref _puts);
            await members.DeleteAsync(id);
        }
        catch (UniqueIndexException)
        {
            Interlocked.Increment(ref _duplicates);
        }
    }

    private async Task RebuildAsync(DocumentCollection<Member> members)
    {
        await members.RebuildIndexAsync("email");
        await members.WaitForIndexesAsync();
        _builds++;
    }
}
