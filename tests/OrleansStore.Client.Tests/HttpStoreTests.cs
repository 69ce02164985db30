namespace OrleansStore.Client.Tests;

/// <summary>The flavour over HTTP, against a real store of three datacenters.</summary>
[Trait("Category", "Integration"), Trait("Category", "Quick")]
public sealed class HttpStoreTests(ReplicatedStoreFixture real) : StoreBehaviour, IDisposable, IClassFixture<ReplicatedStoreFixture>
{
    private readonly HttpStore _store = real.Connect();

    protected override IStore Store => _store;

    public void Dispose() => _store.Dispose();
}
