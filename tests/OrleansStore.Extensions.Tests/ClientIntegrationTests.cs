using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using OrleansStore.Client;
using OrleansStore.Testing;

namespace OrleansStore.Extensions.Tests;

[Trait("Category", "Integration")]
public sealed class ClientIntegrationTests : StoreTest
{
    [Fact]
    public async Task EachClient_HasItsOwnStore_AndHealthCheck()
    {
        await using var archive = await TestStore.StartAsync();
        var builder = Builder($"ConnectionStrings:archive={archive.ConnectionString};Timeout=60", "Aspire:OrleansStore:shop:DisableHealthChecks=true");
        builder.AddOrleansStoreClient();
        builder.AddKeyedOrleansStoreClient("archive");
        builder.AddKeyedOrleansStoreClient("lost", settings => settings.ConnectionString = $"{Patient};Keyspace=missing");
        builder.AddKeyedOrleansStoreClient("shop", settings => settings.ConnectionString = Patient);
        using var host = builder.Build();

        await host.Services.GetRequiredService<IStore>().PutTextAsync("a", "new").ThrowIfNotApplied();
        await host.Services.GetRequiredKeyedService<IStore>("archive").PutTextAsync("a", "old").ThrowIfNotApplied();

        Assert.Equal(("new", "old"), (await Client.GetTextAsync("a"), await archive.Client.GetTextAsync("a")));
        var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(
            ["orleansstore Healthy", "orleansstore_archive Healthy", "orleansstore_lost Unhealthy"],
            health.Entries.Select(entry => $"{entry.Key} {entry.Value.Status}").Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Telemetry_IsExported_UnlessItIsDisabled(bool traces)
    {
        var (spans, metrics) = (new List<Activity>(), new List<Metric>());
        var builder = Builder($"Aspire:OrleansStore:DisableTracing={!traces}", $"Aspire:OrleansStore:DisableMetrics={traces}");
        builder.AddOrleansStoreClient();
        builder.Services.AddOpenTelemetry().WithTracing(each => each.AddInMemoryExporter(spans)).WithMetrics(each => each.AddInMemoryExporter(metrics));
        using (var host = builder.Build())
        {
            await host.StartAsync();
            await host.Services.GetRequiredService<IStore>().GetAsync("a");
        }

        Assert.Equal((traces, !traces), (spans.Count > 0, metrics.Count > 0));
    }

    [Fact]
    public async Task Mistakes_AreExplained()
    {
        var builder = Builder();
        builder.AddKeyedOrleansStoreClient("orleansstore").Configure(options => options.MaxConnectionsPerEndpoint = 0);

        Assert.Contains("ConnectionStrings__shop", Assert.Throws<InvalidOperationException>(() => builder.AddKeyedOrleansStoreClient("shop")).Message);
        Assert.Contains("already", Assert.Throws<InvalidOperationException>(() => builder.AddKeyedOrleansStoreClient("orleansstore")).Message);
        using var host = builder.Build();
        Assert.Contains("MaxConnectionsPerEndpoint is 0", (await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync())).Message);
    }

    private HostApplicationBuilder Builder(params string[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([$"ConnectionStrings:orleansstore={Patient}", .. settings]);
        return builder;
    }

    [Fact]
    public void Clients_IgnoreTheClockOfTheContainer_ButUseThatOfTheirOptions()
    {
        var (clock, builder) = (new FakeTimeProvider(), Host.CreateEmptyApplicationBuilder(null));
        builder.Services.AddSingleton<TimeProvider>(clock).AddOrleansStore(Patient);
        builder.AddKeyedOrleansStoreClient("keyed", settings => settings.ConnectionString = Patient);
        builder.AddKeyedOrleansStoreClient("explicit", settings => settings.ConnectionString = Patient).Configure(options => options.Clock = clock);
        using var host = builder.Build();
        using var plain = new ServiceCollection().AddSingleton<TimeProvider>(clock)
            .AddOrleansStore(options => options.Endpoints.Add(Store.Address)).Services.BuildServiceProvider();

        Assert.All([ClockOf(plain), ClockOf(host.Services), ClockOf(host.Services, "keyed")], each => Assert.Same(TimeProvider.System, each));
        Assert.Same(clock, ClockOf(host.Services, "explicit"));

        static TimeProvider ClockOf(IServiceProvider services, string? key = null) => ((ILockSource)services.GetRequiredKeyedService<IStore>(key)).LockClock;
    }
}
