namespace OrleansStore.Client.Tests;

/// <summary>A keyspace behaves like a store of its own.</summary>
[Trait("Category", "Slow")]
public sealed class KeyspaceStoreTests(ReplicatedStoreFixture real) : SpanningBehaviour, IAsyncLifetime, IClassFixture<ReplicatedStoreFixture>
{
    private const string Keyspace = "tests";

    private readonly HttpStore _store = real.Connect();

    protected override IStore Store => _store.InKeyspace(Keyspace);

    public async Task InitializeAsync() => await _store.CreateKeyspaceAsync(Keyspace, new KeyspaceOptions { Buckets = 8 });

    public Task DisposeAsync()
    {
        _store.Dispose();
        return Task.CompletedTask;
    }
}
