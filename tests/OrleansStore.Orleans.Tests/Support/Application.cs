using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using OrleansStore.Client;
using OrleansStore.Orleans.TestSilo;

namespace OrleansStore.Orleans.Tests.Support;

/// <summary>Three silo processes and a client that find each other through a store, with a record of the writes that were acknowledged.</summary>
internal sealed class Application : IAsyncDisposable
{
    public const int Size = 3;
    private const int Ledgers = 6;

    private static readonly string[] Providers = ["Clustering", "GrainStorage:Default", "Reminders", "GrainDirectory:Default", "Streaming:events"];

    private readonly int _port = FreePorts.Take(2 * Size);
    private readonly SiloRun?[] _silos = new SiloRun?[Size];
    private readonly ConcurrentBag<string>[] _acknowledged = [.. Enumerable.Range(0, Ledgers).Select(_ => new ConcurrentBag<string>())];
    private readonly string[] _addresses;
    private readonly IHost _client;
    private int _entries;

    public Application(params string[] addresses)
    {
        _addresses = addresses;
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client => client
            .Configure<ClusterOptions>(cluster => cluster.ClusterId = Id)
            .Configure<GatewayOptions>(gateways => gateways.GatewayListRefreshPeriod = TimeSpan.FromSeconds(1))
            .Configure<ClientMessagingOptions>(messaging => messaging.ResponseTimeout = TimeSpan.FromSeconds(5))
            .UseTransactions()
            .AddOrleansStoreStreams("events", options => options.SendTimeout = TimeSpan.FromMinutes(5))
            .UseOrleansStoreClustering(options => options.Client = new StoreClientOptions
            {
                Endpoints = [.. addresses.Select(address => new Uri(address))],
                Timeout = TimeSpan.FromMinutes(1),
            }));
        _client = builder.Build();
    }

    public string Id { get; } = StoreSilo.NewName();

    public IClusterClient Client => _client.Services.GetRequiredService<IClusterClient>();

    public int AcknowledgedWrites => _acknowledged.Sum(entries => entries.Count);

    public SiloRun this[int silo] => _silos[silo]!;

    /// <summary>Starts the silos at once, so that they compete for the membership table. Then starts the reminder of each ledger.</summary>
    public async Task StartAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, Size).Select(StartSiloAsync));
        await _client.StartAsync();
        await ForEachLedgerAsync((ledger, _) => RetryAsync(async () =>
        {
            await ledger.StartReminderAsync();
            return true;
        }));
    }

    public async Task StartSiloAsync(int silo)
    {
        await (_silos[silo]?.DisposeAsync() ?? ValueTask.CompletedTask);
        var program = SiloBinary.Of("tests/OrleansStore.Orleans.TestSilo", "OrleansStore.Orleans.TestSilo");
        var port = _port + (2 * silo);
        string[] settings =
        [
            // A silo does not start after one timeout, and test machines can be slow.
            $"ConnectionStrings:store={string.Join(',', _addresses)};Timeout=30",
            $"Orleans:ClusterId={Id} Orleans:ServiceId={Id} Orleans:Endpoints:SiloPort={port} Orleans:Endpoints:GatewayPort={port + 1}",
            .. Providers.Select(static provider => $"Orleans:{provider}:ProviderType=OrleansStore Orleans:{provider}:ConnectionName=store"),
        ];
        _silos[silo] = SiloRun.OfRelease(program, AppContext.BaseDirectory, string.Join(' ', settings));
        await this[silo].ReadyAsync(1);
    }

    /// <summary>Writes to each ledger until one write is acknowledged. Returns the processes that the ledgers are active in.</summary>
    public Task<int[]> AppendToAllAsync() => ForEachLedgerAsync((ledger, index) => RetryAsync(async () =>
    {
        var entry = $"{Interlocked.Increment(ref _entries)}";
        var process = await ledger.AppendAsync(entry);
        _acknowledged[index].Add(entry);
        return process;
    }));

    /// <summary>Checks that the storage has every acknowledged write, and that every reminder still ticks.</summary>
    public Task VerifyAsync() => ForEachLedgerAsync(async (ledger, index) =>
    {
        var (entries, ticks) = await RetryAsync(ledger.ReadAsync);
        Assert.Empty(_acknowledged[index].Except(entries));
        return await Until.TrueAsync($"the reminder of ledger {index} ticks", async () => (await RetryAsync(ledger.ReadAsync)).Ticks > ticks + 1, 120);
    });

    public async ValueTask DisposeAsync()
    {
        await _client.StopAsync();
        _client.Dispose();
        foreach (var silo in _silos.OfType<SiloRun>())
        {
            await silo.DisposeAsync();
        }
    }

    /// <summary>Repeats a call that fails as calls do while a silo is down.</summary>
    public static async Task<T> RetryAsync<T>(Func<Task<T>> call)
    {
        for (var deadline = DateTime.UtcNow.AddMinutes(2); ; await Task.Delay(100))
        {
            try
            {
                return await call();
            }
            catch (Exception error) when (error is OrleansException or TimeoutException && DateTime.UtcNow < deadline)
            {
                // After the deadline, the exception fails the test.
            }
        }
    }

    private Task<T[]> ForEachLedgerAsync<T>(Func<ILedgerGrain, int, Task<T>> action) => Task.WhenAll(
        Enumerable.Range(0, Ledgers).Select(i => action(Client.GetGrain<ILedgerGrain>($"{i}"), i)));
}
