// An Orleans application without a database: its membership, grain state, reminders and grain directory are in a store. Each run adds one visit.
// Arguments: the address of the store and a silo port. Default: http://127.0.0.1:5101 and 11111.
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansStore.Client;
using OrleansStore.Orleans;
using OrleansStore.Samples.Providers;

var address = new Uri(args.Length > 0 ? args[0] : "http://127.0.0.1:5101");
var siloPort = args.Length > 1 ? int.Parse(args[1]) : 11111;

var builder = Host.CreateApplicationBuilder();
builder.Logging.SetMinimumLevel(LogLevel.Error);
builder.Services.AddOrleansStore(store => store.Endpoints.Add(address));
builder.UseOrleans(silo => silo
    .Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = ("shop-1", "shop"))
    .ConfigureEndpoints(IPAddress.Loopback, siloPort, gatewayPort: 0)
    .UseOrleansStoreClustering()
    .AddOrleansStoreGrainStorageAsDefault()
    .UseOrleansStoreReminders()
    .UseOrleansStoreGrainDirectoryAsDefault());
using var host = builder.Build();
await host.StartAsync();

var customer = host.Services.GetRequiredService<IGrainFactory>().GetGrain<ICustomerGrain>("ada");
Console.WriteLine($"visits: {await customer.VisitAsync()}");
await host.StopAsync();
