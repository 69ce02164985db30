using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Client;
using OrleansStore.Testing;

namespace OrleansStore.Extensions.Tests.Support;

/// <summary>Gives each test a store of its own.</summary>
public abstract class StoreTest : IAsyncLifetime
{
    private readonly List<ServiceProvider> _containers = [];

    protected TestStore Store { get; private set; } = null!;

    /// <summary>A client whose timeout is long enough for a loaded machine.</summary>
    protected IStore Client { get; private set; } = null!;

    protected string Patient => $"{Store.ConnectionString};Timeout=60";

    /// <summary>The connection string for calls that must fail.</summary>
    protected string Impatient => $"{Store.ConnectionString};Timeout=0.2";

    public async Task InitializeAsync()
    {
        Store = await TestStore.StartAsync();
        Client = Services(Patient, _ => { }).GetRequiredService<IStore>();
    }

    public async Task DisposeAsync()
    {
        foreach (var container in _containers)
        {
            await container.DisposeAsync();
        }

        await Store.DisposeAsync();
    }

    /// <summary>Returns the container of one instance of an application.</summary>
    protected ServiceProvider Services(string connectionString, Action<IServiceCollection> configure)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(Store.Clock);
        services.AddOrleansStore(connectionString);
        configure(services);
        _containers.Add(services.BuildServiceProvider());
        return _containers[^1];
    }

    protected async Task PutAsync(string key, string text) => await Client.PutTextAsync(key, text).ThrowIfNotApplied();

    protected async Task<List<StoreItem>> ScanAsync(string prefix) => await Client.ScanAsync(ScanOptions.OfPrefix(prefix)).ToListAsync();
}
