using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Activation;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Upkeep;

/// <summary>Wakes buckets in the background for due work, missed writes and topology changes, at a limited rate. Safe for concurrent use.</summary>
/// <remarks>
/// Thousands of concurrent elections finish no sooner than sequential ones. They starve the links of processor time, so the links break and the votes in flight
/// are lost. New elections therefore start as others end. Buckets that another datacenter should lead are cheaper, and are woken meanwhile.
/// </remarks>
internal sealed class BucketWaker(
    HostTable hosts, LoadedHosts loaded, DueTimes dueTimes, SiloTopology topology, ClusterMonitor cluster, IActivationGate gate, WorkGroup work,
    SiloClock clock)
{
    private const int MaxWakesPerTick = 128;
    private const int MaxCampaigns = 64;
    private static readonly TimeSpan CampaignTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _queueGate = new();

    // Invariant: both hold the same buckets.
    private readonly Queue<BucketId> _queue = [];
    private readonly HashSet<BucketId> _queued = [];

    // The woken buckets that still campaign.
    private readonly List<(BucketId Bucket, MonotonicTime Since)> _campaigning = [];
    private int _wakesLeftInTick = MaxWakesPerTick;

    /// <summary>Wakes a bucket immediately, or at a later tick if a limit is reached.</summary>
    public void Wake(BucketId bucket)
    {
        lock (_queueGate)
        {
            if (_queued.Add(bucket))
            {
                _queue.Enqueue(bucket);
            }
        }

        WakeQueued();
    }

    /// <summary>Wakes due and queued buckets, up to the limit for one tick.</summary>
    public void Tick()
    {
        lock (_queueGate)
        {
            _wakesLeftInTick = MaxWakesPerTick;
            _campaigning.RemoveAll(woken => clock.Now - woken.Since > CampaignTimeout || HasLeader(woken.Bucket));
        }

        while (dueTimes.TakeDue() is { } bucket)
        {
            Wake(bucket);
        }

        WakeQueued();
    }

    private bool HasLeader(BucketId bucket) => loaded.All.TryGetValue(bucket, out var host) && host.LastStatus is { } status && status.Leader != ReplicaId.None;

    private void WakeQueued()
    {
        while (TakeNext() is { } bucket)
        {
            WakeNow(bucket);
        }
    }

    private BucketId? TakeNext()
    {
        lock (_queueGate)
        {
            if (_wakesLeftInTick <= 0 || _campaigning.Count >= MaxCampaigns || !_queue.TryDequeue(out var bucket))
            {
                return null;
            }

            _wakesLeftInTick--;
            _queued.Remove(bucket);
            if (cluster.View.FirstToLead(topology.LeadersOf(bucket)) == topology.Local)
            {
                _campaigning.Add((bucket, clock.Now));
            }

            return bucket;
        }
    }

    /// <summary>Wakes a bucket in this process, or in the process that has its actor.</summary>
    private void WakeNow(BucketId bucket)
    {
        if (hosts.GetOrAddUnlessDeparted(bucket) is not { } host)
        {
            return;
        }

        if (gate.IsHere(bucket))
        {
            host.Post(new HostInput.Due());
            return;
        }

        work.RunBlocking("bucket-wake", async () =>
        {
            if (!await gate.WakeAsync(bucket))
            {
                dueTimes.RetrySoon(bucket);
            }
        });
    }
}
