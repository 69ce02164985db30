using OrleansStore.Service.Availability;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Cuts;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Positions;

/// <summary>Sends the steps of a backup's cut to every reachable silo of the store, including this one. Safe for concurrent use.</summary>
internal sealed class CutAnnouncer(
    CutTable cuts, PeerPositions peerPositions, LocalPositions localPositions, PeerMessenger messenger, PeerReachability peers, SiloTopology topology,
    IActivationGate gate, SiloClock clock)
{
    public void Announce(CutMessage message)
    {
        foreach (var peer in ListPeers())
        {
            messenger.TrySend(peer, message);
        }

        AnnounceLocally(message);
    }

    /// <summary>As <see cref="Announce"/>, and queries the datacenters' log positions. Each is read after this call began, never cached.</summary>
    /// <returns>The responses. That of another datacenter is null if it does not arrive, and never faults.</returns>
    public List<(DatacenterId From, Task<PositionReport?> Report)> AnnounceAndQuery(CutMessage message)
    {
        var responses = ListPeers().Select(peer => (peer, peerPositions.QueryAfterAsync(peer, message))).ToList();
        AnnounceLocally(message);
        return [(topology.Local, ReadOwnAsync()), .. responses];

        async Task<PositionReport?> ReadOwnAsync() => await localPositions.ReadForCutAsync();
    }

    private IEnumerable<DatacenterId> ListPeers() => topology.Placement.Topology.Silos
        .Select(static datacenter => datacenter.Id)
        .Where(peer => peer != topology.Local && peers.IsReachable(peer));

    private void AnnounceLocally(CutMessage message)
    {
        if (gate.IsShared)
        {
            // The links deliver it to this silo and to all others of the datacenter.
            messenger.TrySend(topology.Local, message);
        }
        else
        {
            cuts.Apply(message, clock.Now);
        }
    }
}
