using OrleansStore.Service.Peers;

namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>Determines which datacenters can be reached. Safe for concurrent use.</summary>
internal sealed class PeerReachability(DatacenterId local, IPeerLinks links)
{
    /// <summary>Whether a datacenter can be reached directly now; true for the local one.</summary>
    public bool IsReachable(DatacenterId datacenter) => datacenter == local || links.StateOf(datacenter) == LinkState.Up;
}
