using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Peers;
using static OrleansStore.Embedded.Testing.VirtualCluster;

namespace OrleansStore.Files.Tests.Transfer;

[Trait("Category", "Simulation")]
public sealed class ConnectionTests
{
    [Fact]
    public void HelloOfAnotherSession_IsRefused_AndLeavesTheLinkUp()
    {
        using var cluster = new VirtualCluster(new ClusterSettings { BucketCount = 1 });
        var transport = cluster.Network.Listen(IdOf(9), cluster.ProcessOf(1));

        Assert.Throws<PeerGoodbyeException>(() => cluster.Run(1, async () =>
        {
            var connection = await transport.DialAsync(IdOf(2), LinkClass.Blocks, CancellationToken.None);
            var hello = new Hello(LinkClass.Blocks, IdOf(2), new LinkSessionId(1, 1), await cluster[1].Uplink.Formed);
            await Handshake.SendAsync(connection, hello, CancellationToken.None);
            return await Handshake.ReceiveAsync(connection, CancellationToken.None);
        }));

        Assert.Empty(cluster.TransfersOf(2).Directory.Reports);
        Assert.Equal(LinkState.Up, cluster[2].Uplink.Links.StateOf(IdOf(1)));
    }

    [Fact]
    public void SilentConnection_MakesItsDisksUnreachable_UntilItIsDialledAgain()
    {
        using var cluster = new VirtualCluster(new ClusterSettings { BucketCount = 1 });
        cluster.AwaitDisks();
        var directory = cluster.TransfersOf(1).Directory;

        cluster.World.RunFor(TimeSpan.FromSeconds(15));
        Assert.Equal(3, directory.Routes.Count);
        cluster.Network.CutBlocks(IdOf(2), IdOf(1));
        cluster.RunUntil(() => directory.Reports.Any(static disk => !disk.IsReachable), TimeSpan.FromSeconds(12));

        Assert.Equal(2, directory.Routes.Count);
        Assert.Equal(IdOf(2), Assert.Single(directory.Reports, static disk => !disk.IsReachable).Datacenter);
        Assert.Equal(LinkState.Up, cluster[1].Uplink.Links.StateOf(IdOf(2)));
        cluster.Heal(2);
        cluster.RunUntil(() => directory.Routes.Count == 3, TimeSpan.FromSeconds(5));
    }
}
