using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Links;
using OrleansStore.Datacenters.Silos;
using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Files.Channels;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Blocks;

/// <summary>Connects this process to its neighbors: the other silos of its datacenter and, while it holds the links, the other datacenters.</summary>
internal sealed class BlockNetwork(IDatacenterUplink uplink) : IBlockNetwork
{
    /// <summary>Reaches the other silos; null if the datacenter is one process.</summary>
    public ISiloDialer? Silos { get; set; }

    public IReadOnlyList<Neighbor> ListNeighbors()
    {
        // Until the store is upgraded, a silo of an older release may run.
        var silos = uplink.FeatureFloor >= FeatureLevels.Restore ? Silos?.Others ?? [] : [];
        var peers = uplink.HeldLinks?.Status().Where(static link => link is { State: LinkState.Up, FeatureLevel: >= PeerIdentity.BlocksLevel }) ?? [];
        return [.. peers.Select(static link => new Neighbor(link.Peer, Silo: null)), .. silos.Select(silo => new Neighbor(uplink.Local.Id, silo.Text))];
    }

    public bool IsUp(DatacenterId datacenter) => datacenter == uplink.Local.Id
        || (uplink.Links.StateOf(datacenter) == LinkState.Up && uplink.Links.FeatureLevelOf(datacenter) >= PeerIdentity.BlocksLevel);

    public TimeSpan RoundTripTo(DatacenterId datacenter) => datacenter == uplink.Local.Id
        ? TimeSpan.Zero
        : uplink.Links.Status().FirstOrDefault(link => link.Peer == datacenter)?.RoundTrip ?? TimeSpan.FromSeconds(1);

    public async Task<IBlockConnection> ConnectAsync(Neighbor neighbor, CancellationToken cancellationToken) => neighbor.Silo is { } silo
        ? new BlockConnection(await Silos!.DialAsync(new SiloName(silo), cancellationToken), session: null)
        : await (uplink.HeldLinks ?? throw new IOException("this silo does not hold the links")).DialBlocksAsync(neighbor.Datacenter, cancellationToken);
}
