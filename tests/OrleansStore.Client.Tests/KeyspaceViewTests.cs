using Microsoft.Extensions.DependencyInjection;

namespace OrleansStore.Client.Tests;

/// <summary>Other keyspaces are reached through any <see cref="IStore"/>.</summary>
[Trait("Category", "Integration")]
public sealed class KeyspaceViewTests(StoreFixture real) : IAsyncLifetime, IClassFixture<StoreFixture>
{
    private readonly HttpStore _store = real.Connect();
    private readonly string _keyspace = TestKeys.Unique() + "view";

    public async Task InitializeAsync() =>
        await _store.CreateKeyspaceAsync(_keyspace, new() { Buckets = 1, Policy = new() { DefaultTimeToLive = TimeSpan.FromHours(1) } });

    public async Task DisposeAsync()
    {
        await _store.DeleteKeyspaceAsync(_keyspace);
        _store.Dispose();
    }

    [Fact]
    public async Task InKeyspace_KeepsTheNamespaceAndSession_OfAStoreFromDependencyInjection()
    {
        var services = new ServiceCollection();
        services.AddOrleansStore(options =>
        {
            options.Endpoints.Add(real.Addresses[0]);
            options.Timeout = TimeSpan.FromSeconds(20);
        });
        await using var provider = services.BuildServiceProvider();
        var store = provider.GetRequiredService<IStore>();
        var session = store.StartSession();

        await session.Namespace("app").InKeyspace(_keyspace).PutAsync("k", "v").ThrowIfNotApplied();

        Assert.Equal("v", await store.InKeyspace(_keyspace).GetTextAsync("~app/k"));
        Assert.Null(await store.GetAsync("~app/k"));
        Assert.NotEmpty(session.Position.ToString());
        Assert.Same(store.InKeyspace(_keyspace), store.InKeyspace("other").InKeyspace(_keyspace));
    }

    [Fact]
    public async Task Update_KeepsARecordPermanent_AndGivesANewOneTheDefaultTimeToLive()
    {
        var store = _store.InKeyspace(_keyspace);
        await store.PutAsync("old", "1", options: new() { TimeToLive = Timeout.InfiniteTimeSpan }).ThrowIfNotApplied();

        await store.AsJson<int>().UpdateAsync("old", _ => 2);
        await store.AsJson<int>().UpdateAsync("new", _ => 2);
        await _store.TransactAsync(async tx =>
        {
            await tx.In(_keyspace).UpdateAsync("old", "3");
            await tx.In(_keyspace).UpdateAsync("newer", "3");
        });

        Assert.Equal([false, true, true], (await store.GetManyAsync(["old", "new", "newer"])).Select(item => item!.ExpiresAt is not null));
    }
}
