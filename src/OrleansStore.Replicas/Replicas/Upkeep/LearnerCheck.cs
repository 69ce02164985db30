using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Positions;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Upkeep;

/// <summary>Wakes hibernating groups whose asynchronous replicas missed writes. A learner cannot wake its group, so the voters check.</summary>
internal sealed class LearnerCheck(
    WorkGroup work, PeerPositions peerPositions, LocalPositions localPositions, BucketWaker waker, LoadedHosts loaded, SiloTopology topology)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private volatile bool _mayLag = true;
    private Worker? _worker;

    /// <summary>Has a later tick check the learners. May be called on any thread.</summary>
    public void RequestCheck() => _mayLag = true;

    public void Tick()
    {
        _worker ??= work.Start("learner-check", Pacing.OnDemand(Interval), CheckAsync);
        if (!_worker.IsRested || !(_mayLag || _worker.HasFailed))
        {
            return;
        }

        // Clear the flag first, so that a link that changes during the check triggers another one.
        _mayLag = false;
        if (_worker.HasFailed || topology.Placement.Topology.Keyspaces.Any(
            keyspace => !keyspace.Layout.Asynchronous.IsEmpty && keyspace.Layout.Synchronous.Contains(topology.Home)))
        {
            _worker.Wake();
        }
    }

    private async Task<TimeSpan> CheckAsync(CancellationToken stopping)
    {
        var placement = topology.Placement;
        var own = await localPositions.GetRecentAsync();
        var others = await peerPositions.QueryAsync();
        foreach (var bucket in placement.AllBuckets.Where(bucket => topology.LeadersOf(bucket).Contains(topology.Local)))
        {
            foreach (var learner in placement.LearnersOf(bucket))
            {
                if (others.TryGetValue(learner, out var answer) && (answer.Report is null || answer.Report[bucket].Commit < own[bucket].Last))
                {
                    _mayLag = true;
                    if (answer.Report is not null && !loaded.IsAwake(bucket))
                    {
                        waker.Wake(bucket);
                    }
                }
            }
        }

        return Interval;
    }
}
