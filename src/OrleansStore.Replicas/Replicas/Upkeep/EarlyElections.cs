using OrleansStore.Placement;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;

namespace OrleansStore.Service.Replicas.Upkeep;

/// <summary>Wakes the buckets of distant datacenters at the start and when they are created, so that no request waits for their election.</summary>
internal sealed class EarlyElections(SiloTopology topology, ClusterMonitor cluster, LoadedHosts loaded, BucketWaker waker)
{
    private PlacementMap? _seen;

    public void Tick()
    {
        if (topology.Placement is var placement && (placement == _seen || !cluster.KeepsBucketsAwake))
        {
            return;
        }

        // If they cannot all stay awake, requests decide which ones do.
        _seen = placement;
        var own = placement.AllBuckets.Where(bucket => placement.SilosOf(bucket).Contains(topology.Local) && !placement.IsNewChild(bucket)).ToList();
        foreach (var bucket in own.Where(bucket => own.Count <= cluster.Recent.Capacity && !loaded.IsAwake(bucket)))
        {
            waker.Wake(bucket);
        }
    }
}
