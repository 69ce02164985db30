using Microsoft.Extensions.Logging;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Health;

/// <summary>Counts the buckets whose majority is unreachable or lost. Ticks update the counts after a change, so that readiness queries are cheap.</summary>
internal sealed class QuorumMonitor(HostTable hosts, SiloTopology topology, ClusterMonitor cluster, SiloClock clock, ILogger logger)
{
    // During a membership change the counts can change while the cluster view stays the same, so recount periodically.
    private static readonly TimeSpan RecountInterval = TimeSpan.FromMilliseconds(500);

    private volatile BucketReach? _reach;
    private ClusterView? _countedView;
    private MonotonicTime _countedAt;
    private bool _isLossLogged;
    private bool _wasMoving;

    /// <summary>The last counts; null before the silo is started.</summary>
    public BucketReach? Reach => _reach;

    /// <summary>Whether a majority of a bucket's voters is reachable.</summary>
    public bool HasMajority(BucketId bucket) => ReachOf(bucket, cluster.View).HasMajority;

    public void Tick()
    {
        var view = cluster.View;
        var isSteady = _reach is { WithoutMajority: 0, Lost: 0 } && !_wasMoving && !topology.HasMoves && !IsAnyJoining();
        if (ReferenceEquals(view, _countedView) && (isSteady || clock.Now - _countedAt < RecountInterval))
        {
            return;
        }

        (_countedView, _countedAt, _wasMoving) = (view, clock.Now, topology.HasMoves);
        var placement = topology.Placement;
        var (without, lost) = (0, 0);
        var pinned = (Total: 0, WithoutMajority: 0);

        // The child of an open doubling may not exist yet. Its parent has the same voters, and counts for both.
        var buckets = placement.AllBuckets.RemoveAll(placement.IsNewChild);
        foreach (var bucket in buckets)
        {
            var (hasMajority, isLost) = ReachOf(bucket, view);
            without += hasMajority ? 0 : 1;
            lost += isLost ? 1 : 0;
            pinned = placement.LayoutOf(bucket).IsRing ? pinned : (pinned.Total + 1, pinned.WithoutMajority + (hasMajority ? 0 : 1));
        }

        _reach = new BucketReach(buckets.Length, without, lost) { Pinned = pinned };
        if (lost > 0 && !_isLossLogged)
        {
            logger.LogBucketsLost(lost, buckets.Length);
        }

        _isLossLogged = lost > 0;
    }

    private (bool HasMajority, bool IsLost) ReachOf(BucketId bucket, ClusterView view) =>
        hosts.StatusOf(bucket) is { Config: { } config } && config.IsMember(topology.LocalReplica) && !topology.HasDeparted(bucket)
            ? GroupReach.Of(config, view, topology.Members)
            : (GroupReach.HasMajority(topology.LastKnownVoters(bucket), view, topology.Members), false);

    private bool IsAnyJoining()
    {
        foreach (var datacenter in topology.Placement.Topology.Silos)
        {
            if (topology.Members.IsJoining(datacenter.Id))
            {
                return true;
            }
        }

        return false;
    }
}
