using System.Text;

namespace OrleansStore.Client.Tests;

/// <summary>Keyspaces over HTTP, against a real store of three datacenters.</summary>
[Trait("Category", "Integration")]
public sealed class KeyspacesTests(ReplicatedStoreFixture real) : IDisposable, IClassFixture<ReplicatedStoreFixture>
{
    private readonly HttpStore _store = real.Connect();
    private readonly string _name = $"k{Guid.NewGuid():n}";

    [Fact]
    public async Task Keyspace_IsMadeListedAndDeleted()
    {
        var made = await _store.CreateKeyspaceAsync(_name, new KeyspaceOptions { Buckets = 4, Primary = "dc2" });
        Assert.Equal((_name, 4, "dc2", false), (made.Name, made.Buckets, made.Primary, made.IsDeleting));
        Assert.Equal(made, await _store.CreateKeyspaceAsync(_name));
        Assert.Null((await _store.CreateKeyspaceAsync(_name, new KeyspaceOptions { Primary = "ring", MustExist = true })).Primary);
        var all = await _store.ListKeyspacesAsync();
        Assert.Equal((StoreKeyspace.DefaultName, 0L), (all[0].Name, all[0].Id));
        Assert.Contains(all, keyspace => keyspace.Id == made.Id);

        var keyspace = _store.InKeyspace(_name);
        (await keyspace.PutAsync("a", "1")).ThrowIfNotApplied();
        Assert.Null(await _store.GetAsync("a"));
        Assert.True(await _store.DeleteKeyspaceAsync(_name));

        Assert.False(await _store.DeleteKeyspaceAsync(_name));
        Assert.Equal(ErrorCode.KeyspaceNotFound, (await Assert.ThrowsAsync<StoreException>(async () => await keyspace.GetAsync("a"))).Code);
        Assert.Equal(ErrorCode.KeyspaceNotFound, (await Assert.ThrowsAsync<StoreException>(async () => await keyspace.PutAsync("a", "1"))).Code);
    }

    [Fact]
    public async Task WatchAndNearCache_LearnThatTheirKeyspaceWasDeleted()
    {
        using var guard = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await _store.CreateKeyspaceAsync(_name, new KeyspaceOptions { Buckets = 1 });
        var keyspace = _store.InKeyspace(_name);
        (await keyspace.PutAsync("a", "1")).ThrowIfNotApplied();
        await using var cache = await NearCache.OpenAsync(keyspace);
        Assert.NotNull(await cache.GetAsync(StoreKey.FromText("a")));
        await using var events = keyspace.WatchAsync(WatchRequest.ForKey(StoreKey.FromText("a")), guard.Token).GetAsyncEnumerator(guard.Token);
        Assert.True(await events.MoveNextAsync());

        await _store.DeleteKeyspaceAsync(_name);

        var failure = await Assert.ThrowsAsync<StoreException>(async () =>
        {
            while (await events.MoveNextAsync())
            {
                // The watched replica may apply the put only after the watch has begun.
                Assert.All(events.Current.Changes?.Changes ?? [], change => Assert.Equal(RecordChangeKind.Put, change.Kind));
            }
        });
        Assert.Equal(ErrorCode.KeyspaceNotFound, failure.Code);
        await Until.TrueAsync("the cache is empty", () => cache is { Bytes: 0, WatchFailure: not null });
    }

    [Fact]
    public async Task Create_IsRefused_WhenItCannotBe()
    {
        await _store.CreateKeyspaceAsync(_name, new KeyspaceOptions { Buckets = 1 });

        Assert.Equal(ErrorCode.KeyspaceDiffers, await RefusalAsync(_name, new KeyspaceOptions { Buckets = 2 }));
        Assert.Equal(ErrorCode.BadRequest, await RefusalAsync(_name + "b", new KeyspaceOptions { Buckets = 3 }));
        Assert.Equal(ErrorCode.PreconditionFailed, await RefusalAsync(_name + "b", new KeyspaceOptions { MustExist = true }));
        Assert.Equal(ErrorCode.BadRequest, await RefusalAsync(StoreKeyspace.DefaultName, new KeyspaceOptions { Primary = "dc1" }));
        Assert.Throws<ArgumentException>(() => _store.InKeyspace("a/b"));

        async Task<ErrorCode> RefusalAsync(string name, KeyspaceOptions options) =>
            (await Assert.ThrowsAsync<StoreException>(async () => await _store.CreateKeyspaceAsync(name, options))).Code;
    }

    // What several buckets cannot do: ranges of any keys in one transaction, and one order of all changes.
    [Fact]
    public async Task OneBucket_GivesOneOrderOverAllKeys()
    {
        await _store.CreateKeyspaceAsync(_name, new KeyspaceOptions { Buckets = 1 });
        var keyspace = _store.InKeyspace(_name);
        var revisions = new List<Revision>();
        for (var i = 0; i < 10; i++)
        {
            revisions.Add((await keyspace.PutAsync($"key-{i}", "x")).ThrowIfNotApplied().Revision);
        }

        Assert.Equal(revisions, revisions.Order());
        Assert.Equal(10, revisions.Distinct().Count());
        var counted = await keyspace.CommitAsync(Transaction.Of(Operation.CountRange(new StoreKey(NamespaceId.Default, Encoding.ASCII.GetBytes("key-")))));
        Assert.Equal(10L, counted.ThrowIfNotApplied().Results[0].Number);
    }

    public void Dispose() => _store.Dispose();
}
