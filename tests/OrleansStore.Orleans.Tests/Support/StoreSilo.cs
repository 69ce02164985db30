using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Hosting;
using OrleansStore.Http.Hosting;
using OrleansStore.Orleans.Records;
using OrleansStore.Orleans.State;

namespace OrleansStore.Orleans.Tests.Support;

/// <summary>A silo that runs a store, serves its HTTP API, and keeps its own grain state and reminders in it.</summary>
public sealed class StoreSilo : IAsyncLifetime, IDisposable
{
    public const string Collection = "store";
    public const string OverHttp = "http";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(1);

    private readonly TestFolder _folder = new();
    private readonly IHost _host;

    public StoreSilo()
    {
        var port = FreePorts.Take(3);
        (SiloPort, GatewayPort, Address) = (port, port + 1, $"http://127.0.0.1:{port + 2}");
        Http = new HttpStore(ClientOptions());
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(silo => silo
            .UseLocalhostClustering(port, GatewayPort)
            .AddOrleansStore(store => (store.DataDirectory, store.BucketCount) = (_folder.Path, 4))
            .Configure<ReminderOptions>(reminders => reminders.MinimumReminderPeriod = TimeSpan.FromSeconds(1))
            .AddOrleansStoreGrainStorageAsDefault()
            .AddOrleansStoreGrainStorage(OverHttp, options => options.Client = ClientOptions())
            .AddOrleansStoreGrainDirectory("named")
            .AddOrleansStoreStreams("events", options => options.QueueCount = 1)
            .UseOrleansStoreReminders());
        builder.Services.AddOrleansStoreClient(client => client.Timeout = CallTimeout);
        builder.Services.AddOrleansStoreHttp(http => http.Listen = new IPEndPoint(IPAddress.Loopback, port + 2));
        _host = builder.Build();
    }

    public string Address { get; }

    public int SiloPort { get; }

    public int GatewayPort { get; }

    public HttpStore Http { get; }

    public IServiceProvider Services => _host.Services;

    public static string NewName() => Guid.NewGuid().ToString("N");

    public async Task InitializeAsync()
    {
        await _host.StartAsync();
        await Http.PutTextAsync("ready", "yes").ThrowIfNotApplied();
    }

    public Task DisposeAsync() => _host.StopAsync();

    public void Dispose()
    {
        Http.Dispose();
        _host.Dispose();
        _folder.Dispose();
    }

    public StoreClientOptions ClientOptions() => new() { Endpoints = [new Uri(Address)], Timeout = CallTimeout };

    public async Task<List<string>> ListKeysAsync(string prefix) =>
        await Http.ScanAsync(ScanOptions.OfPrefix(prefix)).Select(item => item.Key.GetText()).ToListAsync();

    internal static ProviderStore Wrap(IStore store) => new("The provider", () => store);

    internal GrainStorage StorageOn(IStore store, string name = "main") =>
        new(Wrap(store), "shop", name, Services.GetRequiredService<IGrainStorageSerializer>(), Services.GetRequiredService<IActivatorProvider>());
}

[CollectionDefinition(StoreSilo.Collection)]
public sealed class StoreSiloCollection : ICollectionFixture<StoreSilo>;
