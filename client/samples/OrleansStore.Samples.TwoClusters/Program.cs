// Two Orleans clusters with no infrastructure but a store. The shop takes payments and publishes orders, and the warehouse ships them.
// The store runs in this process and in memory. Argument: the first of two silo ports. Default: 11211.
using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Streams;
using OrleansStore.Client;
using OrleansStore.Orleans;
using OrleansStore.Samples.TwoClusters;
using OrleansStore.Testing;

var port = args.Length > 0 ? int.Parse(args[0]) : 11211;
await using var store = await TestStore.StartAsync();
using var shop = await StartClusterAsync("shop", port);
using var warehouse = await StartClusterAsync("warehouse", port + 1);
await warehouse.Services.GetRequiredService<IGrainFactory>().GetGrain<IWarehouseGrain>("athens").OpenAsync();

var client = shop.Services.GetRequiredService<IClusterClient>();
var orders = client.GetStreamProvider("events").GetStream<string>("orders", "athens");
var shipments = client.GetStreamProvider("events").GetStream<string>("shipments", "athens");
var inbox = Channel.CreateUnbounded<(string Item, StreamSequenceToken Token)>();
var subscription = await shipments.SubscribeAsync(ReceiveAsync);
StreamSequenceToken? first = null;
foreach (var (item, price) in new[] { ("tea", 4), ("cake", 6) })
{
    var balance = await client.GetGrain<IAccountGrain>("ada").PayAsync("shop", price);
    await orders.OnNextAsync(item);
    Console.WriteLine($"ordered {item}, {balance} left");

    var shipment = await inbox.Reader.ReadAsync();
    first ??= shipment.Token;
    Console.WriteLine($"shipped {shipment.Item}");
}

await subscription.UnsubscribeAsync();
await shop.StopAsync();

// A subscriber can rewind to any token, even after a restart.
using var restarted = await StartClusterAsync("shop", port);
await restarted.Services.GetRequiredService<IClusterClient>().GetStreamProvider("events").GetStream<string>("shipments", "athens")
    .SubscribeAsync(ReceiveAsync, first!);
Console.WriteLine($"replayed {(await inbox.Reader.ReadAsync()).Item} and {(await inbox.Reader.ReadAsync()).Item}");
await Task.WhenAll(restarted.StopAsync(), warehouse.StopAsync());

async Task ReceiveAsync(string item, StreamSequenceToken token) => await inbox.Writer.WriteAsync((item, token));

async Task<IHost> StartClusterAsync(string name, int siloPort)
{
    var builder = Host.CreateApplicationBuilder();
    builder.Logging.SetMinimumLevel(LogLevel.Error).AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Error);
    builder.Services.AddOrleansStore(options => options.Endpoints.Add(store.Address)).Configure(options => options.Timeout = TimeSpan.FromSeconds(30));
    builder.UseOrleans(silo => silo
        .Configure<ClusterOptions>(cluster => cluster.ClusterId = cluster.ServiceId = name)
        .ConfigureEndpoints(IPAddress.Loopback, siloPort, gatewayPort: 0)
        .UseOrleansStoreClustering()
        .AddOrleansStoreGrainStorageAsDefault()
        .UseOrleansStoreReminders()
        .UseOrleansStoreGrainDirectoryAsDefault()
        .AddOrleansStoreStreams("events", streams => streams.SharedName = "company")
        .UseTransactions()
        .AddLogStorageBasedLogConsistencyProviderAsDefault());
    var host = builder.Build();
    await host.StartAsync();
    return host;
}
