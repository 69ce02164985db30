using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansStore.Client.Orleans;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Hosting;
using OrleansStore.Orleans;

namespace OrleansStore.Grains.Benchmarks.State;

/// <summary>The application silo of the scenario grain-state. It prints a line for writes and one for reads: calls per second, p50 ms and p99 ms.</summary>
internal static class StateBenchmark
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    /// <param name="args">
    /// Seconds, grains, silo port, gateway port, and the provider: <c>adonet CONNECTION</c>, <c>http ADDRESS</c> or <c>in-silo DC2-GATEWAY DC3-GATEWAY</c>.
    /// </param>
    public static async Task RunAsync(string[] args)
    {
        var numbers = Array.ConvertAll(args[..4], text => int.Parse(text, CultureInfo.InvariantCulture));
        var duration = TimeSpan.FromSeconds(numbers[0]);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.Error).AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.UseOrleans(silo => AddProvider(
            silo.UseLocalhostClustering(numbers[2], numbers[3], clusterId: "dc1", serviceId: new OrleansStoreOptions().ServiceId)
                .Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = duration + (2 * CallTimeout)),
            args[4..]));
        using var host = builder.Build();
        await host.StartAsync();

        var grains = Enumerable.Range(1, numbers[1]).Select(key => host.Services.GetRequiredService<IGrainFactory>().GetGrain<IStateGrain>(key)).ToArray();
        foreach (var writes in (bool[])[true, false])
        {
            // The first run warms up the code and the connections.
            await MeasureAsync(grains, writes, duration);
            Console.WriteLine(await MeasureAsync(grains, writes, duration));
        }

        await host.StopAsync();
    }

    private static async Task<string> MeasureAsync(IStateGrain[] grains, bool writes, TimeSpan duration)
    {
        var start = TimeProvider.System.GetTimestamp();
        var results = await Task.WhenAll(grains.Select(grain => grain.RunAsync(writes, duration)));
        var seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
        var all = results.SelectMany(latencies => latencies).Order().ToArray();
        return $"{(writes ? "write" : "read")} {all.Length / seconds:F0} {all[all.Length / 2]:F2} {all[(int)(all.Length * 0.99)]:F2}";
    }

    private static void AddProvider(ISiloBuilder silo, string[] provider)
    {
        switch (provider)
        {
            case ["adonet", var connection]:
                silo.AddAdoNetGrainStorageAsDefault(options => (options.Invariant, options.ConnectionString) = ("Npgsql", connection));
                break;
            case ["http", var address]:
                silo.AddOrleansStoreGrainStorageAsDefault(options => options.Client = new() { Endpoints = [new Uri(address)], Timeout = CallTimeout });
                break;
            case ["in-silo", var second, var third]:
                silo.AddOrleansStoreGrainStorageAsDefault().AddOrleansStore(store =>
                {
                    (store.Datacenter, store.DataDirectory, store.Primary) = ("dc1", "data-in-silo", "dc1");
                    store.Remotes["dc2"] = [new PeerEndpoint("127.0.0.1", int.Parse(second, CultureInfo.InvariantCulture))];
                    store.Remotes["dc3"] = [new PeerEndpoint("127.0.0.1", int.Parse(third, CultureInfo.InvariantCulture))];
                });
                silo.Services.AddOrleansStoreClient(client => client.Timeout = CallTimeout);
                break;
            default:
                throw new ArgumentException($"'{string.Join(' ', provider)}' is not a provider.", nameof(provider));
        }
    }
}
