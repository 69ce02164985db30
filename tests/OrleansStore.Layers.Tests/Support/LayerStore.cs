using OrleansStore.Testing;

namespace OrleansStore.Layers.Tests.Support;

/// <summary>The store of <c>OrleansStore.Testing</c>, with a client whose timeout is long enough for a loaded machine.</summary>
public sealed class LayerStore : IAsyncLifetime, IAsyncDisposable
{
    public TestStore Server { get; private set; } = null!;

    public HttpStore Client { get; private set; } = null!;

    public static async Task<LayerStore> StartAsync()
    {
        var store = new LayerStore();
        await store.InitializeAsync();
        return store;
    }

    /// <summary>Returns an empty namespace.</summary>
    public IStore NewView() => ((IStore)Client).Namespace(Guid.NewGuid().ToString("N"));

    public async Task InitializeAsync()
    {
        Server = await TestStore.StartAsync();
        Client = new HttpStore(new StoreClientOptions { Endpoints = [Server.Address], Timeout = TimeSpan.FromMinutes(1) });
    }

    public async Task DisposeAsync()
    {
        Client.Dispose();
        await Server.DisposeAsync();
    }

    ValueTask IAsyncDisposable.DisposeAsync() => new(DisposeAsync());
}
