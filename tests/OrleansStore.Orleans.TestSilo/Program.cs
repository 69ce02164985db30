// One silo of the application that the tests kill. Everything that it keeps is in a store.
// Arguments: the cluster and service id, the silo port (the gateway has the next one), and the addresses of the store.
using System.Globalization;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansStore.Client;
using OrleansStore.Orleans;

var port = int.Parse(args[1], CultureInfo.InvariantCulture);
var builder = Host.CreateEmptyApplicationBuilder(null);
builder.Logging.SetMinimumLevel(LogLevel.Warning).AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
builder.Services.AddOrleansStore(store => Array.ForEach(args[2..], address => store.Endpoints.Add(new Uri(address))))
    .Configure(store => store.Timeout = TimeSpan.FromSeconds(30)); // A silo does not start after one timeout, and test machines can be slow.
builder.UseOrleans(silo => silo
    .Configure<ClusterOptions>(cluster => cluster.ClusterId = cluster.ServiceId = args[0])
    .Configure<ClusterMembershipOptions>(membership => membership.ProbeTimeout = TimeSpan.FromSeconds(2))
    .Configure<ReminderOptions>(reminders => reminders.MinimumReminderPeriod = TimeSpan.FromSeconds(1))
    .ConfigureEndpoints(IPAddress.Loopback, port, port + 1)
    .UseOrleansStoreClustering()
    .AddOrleansStoreGrainStorageAsDefault()
    .UseOrleansStoreReminders()
    .UseOrleansStoreGrainDirectoryAsDefault());
using var host = builder.Build();
await host.StartAsync();
Console.WriteLine($"ready: silo gwy.tcp://127.0.0.1:{port + 1}");
await host.WaitForShutdownAsync();
