using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Files.Channels;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Connects this process to its neighbors: the silos that share its database and, while it holds the links, all other silos.</summary>
internal sealed class BlockNetwork(IDatacenterUplink uplink) : IBlockNetwork
{
    /// <summary>Reaches the silos that share the database; null if there is no such database.</summary>
    public ISiloDialer? Silos { get; set; }

    public IReadOnlyList<Neighbor> ListNeighbors()
    {
        var silos = Silos?.Others ?? [];
        var peers = uplink.HeldLinks?.Status().Where(static link => link.State == LinkState.Up) ?? [];
        return [.. peers.Select(static link => new Neighbor(link.Peer, Silo: null)), .. silos.Select(silo => new Neighbor(uplink.Local.Id, silo.Text))];
    }

    public bool IsUp(SiloId silo) => silo == uplink.Local.Id || uplink.Links.StateOf(silo) == LinkState.Up;

    public TimeSpan RoundTripTo(SiloId silo) => silo == uplink.Local.Id
        ? TimeSpan.Zero
        : uplink.Links.Status().FirstOrDefault(link => link.Peer == silo)?.RoundTrip ?? TimeSpan.FromSeconds(1);

    public async Task<IBlockConnection> ConnectAsync(Neighbor neighbor, CancellationToken cancellationToken) => neighbor.Silo is { } silo
        ? new BlockConnection(await Silos!.DialAsync(new SiloName(silo), cancellationToken), session: null)
        : await (uplink.HeldLinks ?? throw new IOException("this silo does not hold the links")).DialBlocksAsync(neighbor.Peer, cancellationToken);
}
