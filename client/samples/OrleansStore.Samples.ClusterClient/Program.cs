// Calls the grains of a running store from a separate process, as an Orleans cluster client.
// Argument: the gateway port of dc1. The default, 5201, is that of `ostore-server` without flags.
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;

var gatewayPort = args.Length > 0 ? int.Parse(args[0], CultureInfo.InvariantCulture) : 5201;

var builder = Host.CreateApplicationBuilder();
builder.Logging.SetMinimumLevel(LogLevel.Error);

// The cluster id is the name of the datacenter. For a remote one, use UseStaticClustering with the addresses of its gateways.
builder.UseOrleansClient(client => client.UseLocalhostClustering(gatewayPort, serviceId: "orleansstore", clusterId: "dc1"));
builder.Services.AddOrleansStoreClient();
using var host = builder.Build();
await host.StartAsync();
var store = host.Services.GetRequiredService<IStore>();

await store.PutTextAsync("orders/17", "placed");
Console.WriteLine($"read: {await store.GetTextAsync("orders/17")}");

// The first event of a watch says that it is open. Every later change is reported.
await using (var events = store.WatchPrefixAsync("orders/").GetAsyncEnumerator())
{
    await events.MoveNextAsync();
    await using (var held = await store.AcquireLockAsync("shipping"))
    {
        await held.Store.PutTextAsync("orders/17", "shipped");
    }

    while (await events.MoveNextAsync() && events.Current.Changes is null)
    {
        // Progress events carry no changes.
    }

    Console.WriteLine($"watched: {events.Current.Changes?.Changes.Length} change");
}

Console.WriteLine($"read: {await store.GetTextAsync("orders/17")}");
await host.StopAsync();
