using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Configuration;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Links;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Grains.Tests.Silos;

/// <summary><see cref="GatewaySelector"/> relies on how a cluster client assigns gateways to grains. These tests fail if Orleans changes that.</summary>
[Collection(SharedPairs.Collection), Trait("Category", "Integration")]
public sealed class PairGatewayTests(SharedPairs shared)
{
    [PostgresFact]
    public async Task OnlyTheLinkHolder_ReportsThatItHoldsTheLinks()
    {
        var holder = -1;
        await Until.TrueAsync("a silo holds the links", () => (holder = shared.Pairs.HolderOf(0)) >= 0);
        using var host = await ConnectAsync(1 - holder);

        Assert.False(await host.Services.GetRequiredService<IClusterClient>().GetGrain<IPeerGatewayGrain>(0).HoldsLinksAsync());
        await host.StopAsync();
    }

    [PostgresFact]
    public async Task Selector_MovesToTheLinkHolder_WhenItsFirstGatewayRelays()
    {
        using var host = await ConnectAsync(0, 1);
        var client = host.Services.GetRequiredService<IClusterClient>();
        var first = 0;
        await Until.TrueAsync("a key leads to the silo without the links", async () => !await client.GetGrain<IPeerGatewayGrain>(++first).HoldsLinksAsync());

        var selector = new GatewaySelector(
            "dc1", key => client.GetGrain<IPeerGatewayGrain>(first + key), SiloPairs.Silos, TimeProvider.System, NullLogger.Instance);

        await Until.TrueAsync("the selector has another key", () => selector.Select().GetPrimaryKeyLong() != first);
        for (var call = 0; call < 8; call++)
        {
            Assert.True(await selector.Select().HoldsLinksAsync());
        }

        await host.StopAsync();
    }

    private async Task<IHost> ConnectAsync(params int[] silos)
    {
        var store = shared.Pairs.Options(0, 0).Store;
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleansClient(client => client
            .UseStaticClustering([.. silos.Select(silo => new IPEndPoint(IPAddress.Loopback, shared.Pairs.Options(0, silo).GatewayPort))])
            .Configure<ClusterOptions>(cluster => (cluster.ClusterId, cluster.ServiceId) = (store.Datacenter, store.ServiceId)));
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }
}
