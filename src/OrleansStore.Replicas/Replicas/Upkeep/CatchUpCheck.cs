using OrleansStore.Placement;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Positions;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Upkeep;

/// <summary>Finds the writes that this datacenter missed while it was away, and fetches them without waiting for a request.</summary>
internal sealed class CatchUpCheck(
    WorkGroup work, PeerPositions peerPositions, LocalPositions localPositions, BucketWaker waker, SiloTopology topology, PeerReachability peers,
    SiloClock clock)
{
    // Wake a bucket again if it has not caught up, for example because its group had no leader. It cannot have hibernated much earlier.
    private static readonly TimeSpan WakeAgainAfter = TimeSpan.FromSeconds(15);

    private readonly Dictionary<BucketId, MonotonicTime> _wokenAt = [];
    private volatile MissedWrites _missed = new(topology.Placement, topology.Local);
    private volatile CatchUpState _state = new(IsDone: false, 0);
    private volatile bool _mustCompare = true;
    private Worker? _worker;

    public CatchUpState State => _state;

    /// <summary>Has a later tick compare all buckets again. May be called on any thread.</summary>
    public void RequestComparison() => _mustCompare = true;

    /// <summary>Forgets the result for the previous topology.</summary>
    public void Reset(PlacementMap placement) => _missed = new MissedWrites(placement, topology.Local);

    /// <param name="isCutOff">Whether the other datacenters may be going on without this one.</param>
    public void Tick(bool isCutOff)
    {
        _worker ??= work.Start("catch-up", Pacing.OnDemand(peerPositions.ComparisonInterval), CompareAsync);
        if (!_worker.IsRested)
        {
            return;
        }

        if (_worker.HasFailed)
        {
            RequestComparison();
        }

        if (isCutOff)
        {
            _missed.Forget();
            _wokenAt.Clear();
            _state = new CatchUpState(IsDone: false, 0);
            _mustCompare = true;
        }
        else if ((_mustCompare || _missed.Buckets.Count > 0) && !topology.Members.IsJoining(topology.Local))
        {
            // A datacenter that joins has nothing to compare, because the leaders send it its buckets.
            _worker.Wake();
        }
    }

    private async Task<TimeSpan> CompareAsync(CancellationToken stopping)
    {
        // Clear the flag first, so that a datacenter that returns meanwhile triggers another comparison.
        var missed = _missed;
        var isNew = _mustCompare || !missed.IsKnown;
        _mustCompare = false;
        var others = await peerPositions.QueryAsync();
        var own = await localPositions.GetRecentAsync();
        if (!isNew)
        {
            missed.Follow(own, others);
        }
        else if (!missed.TryCompare(own, others))
        {
            _mustCompare = true;
        }

        var isDone = missed.IsKnown && missed.Buckets.All(MayWaitForAbsentVoter);
        _state = new CatchUpState(_state.IsDone || isDone, missed.Buckets.Count);
        WakeLagging(missed.Buckets);
        return peerPositions.ComparisonInterval;
    }

    // With only a witness to catch up from, a bucket may have to wait for another datacenter. The other keyspaces must not wait with it.
    private bool MayWaitForAbsentVoter(BucketId bucket) =>
        topology.Placement.WitnessOf(bucket) != SiloId.None && !topology.LeadersOf(bucket).ToArray().All(peers.IsReachable);

    private void WakeLagging(IReadOnlyCollection<BucketId> lagging)
    {
        foreach (var bucket in lagging)
        {
            if (!_wokenAt.TryGetValue(bucket, out var at) || clock.Now - at > WakeAgainAfter)
            {
                _wokenAt[bucket] = clock.Now;
                waker.Wake(bucket);
            }
        }

        if (lagging.Count == 0)
        {
            _wokenAt.Clear();
        }
    }
}
