using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Grains.Hosting;

namespace OrleansStore.Grains.Tests.Placement;

/// <summary>An application in which one silo runs the store and another, built from the same assemblies, does not.</summary>
[Trait("Category", "Integration")]
public sealed class MixedClusterTests
{
    private const int Buckets = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task StoreGrains_StayOnTheSiloThatRunsTheStore()
    {
        using var folder = new TestFolder();
        var port = FreePorts.Take(4);
        using var plain = await StartAsync(port, port, static _ => { });
        using var storing = await StartAsync(
            port + 2, port, silo => silo.AddOrleansStore(store => (store.DataDirectory, store.BucketCount) = (folder.Path, Buckets)));
        using var timeout = new CancellationTokenSource(Timeout);

        foreach (var (host, name) in new[] { (storing, "storing"), (plain, "plain") })
        {
            var store = host.Services.GetRequiredService<IStore>();
            for (var i = 0; i < 4 * Buckets; i++)
            {
                await store.PutTextAsync($"{name}/{i}", "x").ThrowIfNotApplied();
                Assert.Equal("x", await store.GetTextAsync($"{name}/{i}"));
            }

            await using var events = store.WatchPrefixAsync(name, timeout.Token).GetAsyncEnumerator();
            Assert.True(await events.MoveNextAsync());
        }

        // An upgrade waits for every silo in this list, and the other silo would never answer.
        var cluster = storing.Services.GetRequiredService<ISiloCluster>();
        await Until.TrueAsync("only one silo counts as part of the store", () => cluster.Members.SequenceEqual([cluster.Self]));
        await storing.StopAsync();
        await plain.StopAsync();
    }

    private static async Task<IHost> StartAsync(int siloPort, int primaryPort, Action<ISiloBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.ClearProviders();
        builder.UseOrleans(silo => configure(silo.UseLocalhostClustering(siloPort, siloPort + 1, new IPEndPoint(IPAddress.Loopback, primaryPort))));
        builder.Services.AddOrleansStoreClient(client => client.Timeout = Timeout);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
