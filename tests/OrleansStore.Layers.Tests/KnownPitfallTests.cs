using Microsoft.Extensions.Time.Testing;

namespace OrleansStore.Layers.Tests;

/// <summary>Faults that users have reported for other products with indexes and queues.</summary>
[Trait("Category", "Quick")]
public sealed class KnownPitfallTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    // The Record Layer let writers add duplicates while a unique index was being built.
    [Fact]
    public async Task UniqueIndex_RefusesNewDuplicates_WhileItIsBuilt()
    {
        await _store.TransactAsync(async tx => Enumerable.Range(0, 110).ToList().ForEach(i => tx.Put($"users/@doc/{i}", $$"""{"Email":"{{i}}"}""")));
        var users = await _store.OpenUsersAsync();

        await users.PutAsync("a", new User("new"));

        Assert.Equal(IndexState.Building, (await users.GetIndexesAsync())[0].State);
        await Assert.ThrowsAsync<UniqueIndexException>(async () => await users.PutAsync("b", new User("new")));
    }

    // Marten did not fold the case of each member, and built indexes with capitals in their names again at each start.
    [Fact]
    public async Task CompositeIndex_IgnoresTheCaseOfEachMember_AndIsCreatedOnce()
    {
        var users = await OpenAsync();
        await users.PutAsync("1", new User("ΟΔΟΣ", "Blue"));
        var before = await _store.DumpAsync();

        await Assert.ThrowsAsync<UniqueIndexException>(async () => await (await OpenAsync()).PutAsync("2", new User("οδος", "bLUE")));

        Assert.Equal(before, await _store.DumpAsync());

        Task<DocumentCollection<User>> OpenAsync() =>
            _store.OpenCollectionAsync<User>("users", indexes => indexes.Unique("TeamEmail", user => user.Team, user => user.Email, ignoreCase: true));
    }

    // Cursors of DynamoDB's emulators and clients lost their place among equal values, or pointed beyond the last page.
    [Fact]
    public async Task Pages_ContinueAmongEqualValues_AndEndWithTheLastDocument()
    {
        var users = await _store.OpenUsersAsync();
        await Task.WhenAll(Enumerable.Range(0, 4).Select(i => users.PutAsync($"{i}", new User(null, "", 1)).AsTask()));

        var first = await users.By("team").Equal("", 1).PageAsync(2);
        var second = await users.By("team").Equal("", 1).PageAsync(2, first.NextCursor);

        Assert.Equal(("0123", null), (string.Concat(first.Items.Concat(second.Items).Select(item => item.Key.GetText())), second.NextCursor));
    }

    // In pg-boss, a retried job and a new one with the same key stopped the queue, and a stopped worker could not start again.
    // In Deno KV, a listener missed the jobs of another client.
    [Fact]
    public async Task RetriedJob_AndANewOneWithItsId_BothRun_InARestartedWorkerOfAnotherClient()
    {
        var (clock, name) = (new FakeTimeProvider(), $"{Guid.NewGuid():N}");
        using var other = new HttpStore(new StoreClientOptions { Endpoints = [fixture.Server.Address], Timeout = TimeSpan.FromMinutes(1) });
        var (producer, consumer) = (fixture.Client.Queue<int>(name, clock), other.Queue<int>(name, clock));
        await RunningWorker.Start(consumer, (_, _) => Task.CompletedTask).DisposeAsync();

        await using var worker = RunningWorker.Start(
            consumer,
            async (job, stop) =>
            {
                _ = job is { Value: 1, Attempt: 1 } && await producer.EnqueueAsync(10, id: "a", cancellationToken: stop) ? throw new IOException() : 0;
                await job.CompleteAsync(tx => tx.Increment(name, job.Value), stop);
            },
            new() { RetryDelay = TimeSpan.Zero });
        await producer.EnqueueAsync(1, id: "a");

        await Until.TrueAsync("both jobs are done", async () => await other.GetTextAsync(name) == "11");
    }
}
