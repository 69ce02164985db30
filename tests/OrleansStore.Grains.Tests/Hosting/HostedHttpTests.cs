using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Hosting;
using OrleansStore.Http.Hosting;

namespace OrleansStore.Grains.Tests.Hosting;

/// <summary>The HTTP API of a store that runs in the user's own silo.</summary>
[Trait("Category", "Integration")]
public sealed class HostedHttpTests
{
    [Fact]
    public async Task Api_ServesTheRecordsOfTheSilo_UntilTheHostStops()
    {
        using var folder = new TestFolder();
        var port = FreePorts.Take(3);
        var address = new Uri($"http://127.0.0.1:{port + 2}");
        var builder = Host.CreateEmptyApplicationBuilder(null);

        // Registered before the silo on purpose: the order must not matter.
        builder.Services.AddOrleansStoreHttp(http => http.Listen = new IPEndPoint(IPAddress.Loopback, address.Port));
        builder.UseOrleans(
            silo => silo.UseLocalhostClustering(port, port + 1).AddOrleansStore(store => (store.DataDirectory, store.BucketCount) = (folder.Path, 2)));
        builder.Services.AddOrleansStoreClient(client => client.Timeout = TimeSpan.FromMinutes(1));
        using var host = builder.Build();
        await host.StartAsync();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = address };
        http.DefaultRequestHeaders.Add("OrleansStore-Timeout", "50000");

        await host.Services.GetRequiredService<IStore>().PutTextAsync("a", "from a grain").ThrowIfNotApplied();

        Assert.Equal("from a grain", await http.GetStringAsync("/v1/kv/a"));
        Assert.Contains("dc1", await http.GetStringAsync("/v1/topology"), StringComparison.Ordinal);
        await Until.TrueAsync(
            "clients can discover the address", async () => (await http.GetStringAsync("/v1/endpoints")).Contains(address.Authority, StringComparison.Ordinal));
        await host.StopAsync();
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetStringAsync("/health/live"));
    }

    [Fact]
    public async Task Store_Serves_IfOrleansHasNotDiscoveredItsAssemblies()
    {
        using var folder = new TestFolder();
        var port = FreePorts.Take(2);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(silo =>
        {
            var discovered = silo.Services
                .Where(static service => service.ImplementationType?.Assembly.FullName?.StartsWith("OrleansStore.", StringComparison.Ordinal) == true).ToList();
            Assert.NotEmpty(discovered);
            discovered.ForEach(service => silo.Services.Remove(service));
            silo.UseLocalhostClustering(port, port + 1).AddOrleansStore(store => (store.DataDirectory, store.BucketCount) = (folder.Path, 2));
        });
        builder.Services.AddOrleansStoreClient(client => client.Timeout = TimeSpan.FromMinutes(1));
        using var host = builder.Build();
        await host.StartAsync();
        var client = host.Services.GetRequiredService<IStore>();

        await client.PutTextAsync("a", "stored").ThrowIfNotApplied();

        Assert.Equal("stored", await client.GetTextAsync("a"));
        await host.StopAsync();
    }

    [Fact]
    public async Task Start_NamesTheMissingCall_WhenNoStoreWasAdded()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddOrleansStoreHttp();
        using var host = builder.Build();

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());

        Assert.Contains("Call AddOrleansStore ", failure.Message, StringComparison.Ordinal);
    }
}
