using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Hosting;

namespace OrleansStore.Grains.Tests.Links;

[Trait("Category", "Integration")]
public sealed class ForwardedPortTests
{
    [Fact]
    public async Task Store_Forms_WhenGatewaysAreDialledAtOtherPortsThanTheirOwn()
    {
        using var folder = new TestFolder();
        var (firstPort, secondPort) = (FreePorts.Take(), FreePorts.Take());
        await using var toFirst = new TcpProxy(firstPort);
        await using var toSecond = new TcpProxy(secondPort);

        await using var first = await StartAsync("dc1", firstPort, "dc2", toSecond.Port);
        await using var second = await StartAsync("dc2", secondPort, "dc1", toFirst.Port);

        await Until.TrueAsync("both datacenters are ready", () => first.Store.NotReadyReason is null && second.Store.NotReadyReason is null);

        Task<OrleansDatacenter> StartAsync(string name, int port, string remote, int remotePort)
        {
            var store = new OrleansStoreOptions { Datacenter = name, DataDirectory = folder.Path };
            store.Remotes[remote] = [new PeerEndpoint("127.0.0.1", remotePort)];
            return OrleansDatacenter.StartAsync(new() { SiloPort = FreePorts.Take(), GatewayPort = port, Store = store }, NullLoggerFactory.Instance);
        }
    }
}
