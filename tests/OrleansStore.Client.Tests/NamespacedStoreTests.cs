namespace OrleansStore.Client.Tests;

/// <summary>A namespace behaves like a store of its own.</summary>
[Trait("Category", "Slow")]
public sealed class NamespacedStoreTests(StoreFixture real) : StoreBehaviour, IDisposable, IClassFixture<StoreFixture>
{
    private readonly HttpStore _store = real.Connect();

    protected override IStore Store => _store.Namespace("tests");

    public void Dispose() => _store.Dispose();
}
