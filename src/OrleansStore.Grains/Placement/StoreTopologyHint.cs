using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Placement;

namespace OrleansStore.Grains.Placement;

/// <summary>The topology as placement sees it. Orleans may place grains before the store of this silo has started.</summary>
internal sealed class StoreTopologyHint
{
    private volatile IDatacenterUplink? _uplink;

    public Topology? Topology => _uplink?.Topology;

    /// <summary>The default count until the store has started, which at worst places a bucket on a different silo than it would later.</summary>
    public int BucketCount => (Topology?.BucketCount ?? OrleansStore.Placement.BucketCount.Default).Value;

    public void Follow(IDatacenterUplink uplink) => _uplink = uplink;
}
