using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Client.Connections;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Hosting;
using OrleansStore.Grains.Links;
using OrleansStore.Service.Peers;

namespace OrleansStore.Grains.Tests.Links;

/// <summary>Where the silos of another datacenter are, by name.</summary>
[Trait("Category", "Unit")]
public sealed class NamedGatewaysTests
{
    // Reserved for names that never exist (RFC 2606).
    private static readonly PeerEndpoint Nowhere = new("gateway.invalid", 30000);

    [Fact]
    public async Task Gateways_AreThoseWhoseNamesMeanSomething()
    {
        var gateways = await new NamedGateways(
            [Nowhere, new PeerEndpoint("localhost", 30001), new PeerEndpoint("10.0.0.7", 30002)], TimeSpan.FromSeconds(1), TimeProvider.System).GetGateways();

        Assert.Equal([30001, 30002], gateways.Select(gateway => gateway.Port));
        Assert.Equal("10.0.0.7", gateways[1].Host);
    }

    [LinuxFact]
    public async Task NameWithSeveralAddresses_LeadsToTheOneThatListens_AlsoAfterItsServerHasMoved()
    {
        var port = FreePorts.Take();
        IPAddress[] addresses = [IPAddress.IPv6Loopback, IPAddress.Parse("127.0.0.2"), IPAddress.Loopback];
        var dialer = new HostDialer(TimeProvider.System, _ => Task.FromResult(addresses));
        var gateways = new NamedGateways([new PeerEndpoint("dc2.test", port)], TimeSpan.FromSeconds(1), TimeProvider.System, dialer);
        await gateways.GetGateways();
        Assert.Contains($"Connection refused at 127.0.0.2:{port}", gateways.LastError, StringComparison.Ordinal);

        foreach (var address in addresses[1..])
        {
            using var server = new TcpListener(address, port);
            server.Start();
            gateways.Reconsider();

            Assert.Equal((address.ToString(), null), (Assert.Single(await gateways.GetGateways()).Host, gateways.LastError));
        }
    }

    [Fact]
    public async Task CallWithoutAGateway_NamesTheCause()
    {
        var dialer = new HostDialer(TimeProvider.System, _ => Task.FromException<IPAddress[]>(new SocketException((int)SocketError.HostNotFound)));
        var gateways = new NamedGateways([Nowhere], TimeSpan.FromSeconds(1), TimeProvider.System, dialer);
        await using var gateway = new RemoteGateway("dc2", gateways, () => throw new InvalidOperationException(), NullLogger.Instance);
        await gateways.GetGateways();

        var failure = await Assert.ThrowsAsync<IOException>(() => gateway.GetRosterAsync(default));

        Assert.Contains("gateway.invalid cannot be resolved", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SilentGateways_AreLeftOutInTurn_ForAWhile()
    {
        var time = new SteppedTime();
        var gateways = new NamedGateways([new PeerEndpoint("10.0.0.7", 1), new PeerEndpoint("10.0.0.8", 2)], TimeSpan.FromSeconds(1), time);

        gateways.LeaveOutNext();
        Assert.Equal([2], await PortsAsync());
        gateways.LeaveOutNext();
        Assert.Equal([1], await PortsAsync());
        time.Advance(NamedGateways.LeftOutFor);
        Assert.Equal([1, 2], await PortsAsync());

        async Task<IEnumerable<int>> PortsAsync() => (await gateways.GetGateways()).Select(gateway => gateway.Port);
    }

    [Fact]
    public async Task TheOnlyGateway_IsNeverLeftOut()
    {
        var gateways = new NamedGateways([new PeerEndpoint("10.0.0.7", 1)], TimeSpan.FromSeconds(1), TimeProvider.System);

        gateways.LeaveOutNext();

        Assert.Single(await gateways.GetGateways());
    }

    // In a cluster that is just being set up the name of a peer often does not exist yet.
    [Fact]
    public async Task ANameThatDoesNotExistYet_IsWaitedFor()
    {
        var options = new OrleansStoreOptions { Datacenter = "dc1" };
        await using var gateway = new ClusterClients(options, new([], []), NullLoggerFactory.Instance).Connect("dc2", "dc2", [Nowhere], LinkClass.Control);

        gateway.Start();

        using var patience = new CancellationTokenSource(TimeSpan.FromMilliseconds(500));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => new NamedGateways([Nowhere], TimeSpan.FromMilliseconds(10), TimeProvider.System).WaitAsync(patience.Token));
    }
}
