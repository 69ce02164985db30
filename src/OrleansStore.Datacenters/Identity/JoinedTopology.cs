using OrleansStore.Consensus.Registers;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>Decides what an empty folder must learn before it joins a store. It is a pure function.</summary>
/// <remarks>
/// The settings of the folder contain an older topology, which may lack the access mode. The folder serves requests as soon as it has joined, also after a
/// crash, so it stores a topology with the mode first.
/// </remarks>
internal static class JoinedTopology
{
    /// <summary>Whether the mode is unknown: all peers that hold the store have a later topology, and none has sent it yet.</summary>
    public static bool IsAwaited(Topology own, IEnumerable<PeerIdentity> peers, int registers) =>
        registers == 0 && peers.Where(static peer => peer.HoldsStore).All(peer => peer.Epoch > own.Epoch);

    /// <summary>Returns the latest topology of the peers if it has access control and must be stored first; otherwise null.</summary>
    public static Topology? Find(Topology own, DatacenterId datacenter, IEnumerable<RegisterState> registers) =>
        registers.MaxBy(static state => state.Epoch) is { } latest && latest.Epoch > own.Epoch
        && Topology.Decode(latest.Value.Content.Span) is { AccessMode: not AccessMode.Off } topology && topology.FindSilo(datacenter) is not null
            ? topology
            : null;
}
