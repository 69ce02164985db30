using System.Text.Json.Serialization;
using Microsoft.Extensions.Time.Testing;

namespace OrleansStore.Layers.Tests;

/// <summary>Faults that users have reported for other products with indexes and queues.</summary>
[Trait("Category", "Quick")]
public sealed class KnownPitfallTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    // The Record Layer let writers add duplicates while a unique index was being built.
    [Fact]
    public async Task UniqueIndex_RefusesNewDuplicates_AsSoonAsItIsDeclared()
    {
        await _store.TransactAsync(async tx => Enumerable.Range(0, 110).ToList().ForEach(i => tx.Put($"users/@doc/{i}", $$"""{"Email":"{{i}}"}""")));
        var users = await _store.OpenUsersAsync();

        await users.PutAsync("a", new User("new"));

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

    // LiteDB did not enforce a unique index on a renamed member, took a member named Id for null, and failed on an empty text. LokiJS refused a second null.
    [Fact]
    public async Task UniqueIndexes_WorkOnRenamedMembers_InABatch_AndAllowNulls()
    {
        var shops = await _store.OpenCollectionAsync<Shop>("shops", indexes => indexes.Unique("id", shop => shop.Id).Unique("alias", shop => shop.Alias));
        Shop[] all = [new("a", "same"), new("b", "same"), new("c", ""), new("d", null), new("e", null)];

        var failed = await Assert.ThrowsAsync<PutManyException>(async () => await shops.PutManyAsync(all.ToDictionary(shop => shop.Id)));

        Assert.Single(failed.Results, result => result.Error is UniqueIndexException { Index: "alias" });
        Assert.Equal((4, "c"), (await shops.By("id").CountAsync(), await shops.By("alias").Equal("").IdsAsync()));
    }

    // LiteDB and Marten silently kept an index whose declaration had become unique, or had changed its type.
    [Fact]
    public async Task ChangedDeclaration_IsRefused()
    {
        await _store.OpenCollectionAsync<Shop>("shops", indexes => indexes.Index("id", shop => shop.Id));

        await Assert.ThrowsAsync<InvalidOperationException>(() => _store.OpenCollectionAsync<Shop>("shops", indexes => indexes.Unique("id", shop => shop.Id)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => _store.OpenCollectionAsync<Stall>("shops", indexes => indexes.Index("id", each => each.Id)));
    }

    // Marten spelled a renamed member of an enum in two ways, and left a column stale when a patch replaced the enclosing object.
    [Fact]
    public async Task RenamedEnumMember_IsFound_AfterAnUpdateOfItsParent()
    {
        var shops = await _store.OpenCollectionAsync<Shop>("shops", indexes => indexes.Index("trade", shop => shop.Stall!.Trade));
        await shops.PutAsync("1", new Shop("1", null, new(1, Trade.Baker)));

        await shops.UpdateAsync("1", shop => shop with { Stall = new(1, Trade.Chemist) });

        Assert.Equal(("", "1"), (await shops.By("trade").Equal(Trade.Baker).IdsAsync(), await shops.By("trade").Equal(Trade.Chemist).IdsAsync()));
        Assert.Equal("1", await shops.By("trade").Where(shop => shop.Stall!.Trade, Trade.Chemist).IdsAsync());
    }

    // CouchDB skipped a document if the last one of the previous page had stopped matching, and did not use an index for a range with a further condition.
    [Fact]
    public async Task NextPage_SkipsNothing_IfTheLastDocumentStopsMatching()
    {
        var users = await _store.OpenUsersAsync();
        await users.PutManyAsync(Enumerable.Range(0, 5).ToDictionary(i => $"{i}", i => new User(null, $"t{i}", 1)));
        var query = users.By("team").AtLeast("t0").LessThan("t4").Where(user => user.Score, 1);
        var first = await query.PageAsync(2);

        await users.UpdateAsync("1", user => user with { Score = 0 });

        Assert.Equal(("0 1", "2 3"), (first.Ids(), (await query.PageAsync(2, first.NextCursor)).Ids()));
    }

    // Dexie showed a document twice after a bulk put that had its id twice.
    [Fact]
    public async Task BatchWithAnIdTwice_IsRefused()
    {
        var users = await _store.OpenUsersAsync();

        await Assert.ThrowsAsync<ArgumentException>(async () => await users.PutManyAsync([new("1", new("a")), new("1", new("b"))]));

        Assert.Equal(0, await users.CountAsync());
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

    private sealed record Shop(string Id, [property: JsonPropertyName("shop alias")] string? Alias, Stall? Stall = null);

    private sealed record Stall(int Id, Trade Trade);

    [JsonConverter(typeof(JsonStringEnumConverter<Trade>))]
    private enum Trade
    {
        Baker,
        [JsonStringEnumMemberName("drug-store")]
        Chemist,
    }
}
