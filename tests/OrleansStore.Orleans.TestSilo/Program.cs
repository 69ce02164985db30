// One silo of the application that the tests kill. The arguments or the environment choose its ids, ports and providers.
using System.Diagnostics;
using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansStore.Orleans.TestSilo;

var builder = Host.CreateEmptyApplicationBuilder(null);
builder.Configuration.AddEnvironmentVariables().AddCommandLine(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning).AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
builder.Services.AddSingleton<Action<StreamId, long>>((stream, number) => Console.WriteLine($"event {stream} {number} {Stopwatch.GetTimestamp()}"));
builder.UseOrleans(silo => silo
    .UseTransactions()
    .AddLogStorageBasedLogConsistencyProvider()
    .AddStateStorageBasedLogConsistencyProvider()
    .Configure<ClusterMembershipOptions>(membership => membership.ProbeTimeout = TimeSpan.FromSeconds(2))
    .Configure<ReminderOptions>(reminders => reminders.MinimumReminderPeriod = TimeSpan.FromSeconds(1))
    .Configure<EndpointOptions>(endpoints => endpoints.AdvertisedIPAddress = IPAddress.Loopback));
using var host = builder.Build();
await host.StartAsync();
Console.WriteLine($"ready: silo gwy.tcp://127.0.0.1:{builder.Configuration["Orleans:Endpoints:GatewayPort"]}");
await host.WaitForShutdownAsync();
