using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Callers;

/// <summary>Lets leaders follow the callers: exchanges the load on each keyspace with all silos, and publishes the claims. Safe for concurrent use.</summary>
/// <remarks>A claim is not stored and moves no replica. It only changes the preferred leader, so it cannot affect safety.</remarks>
internal sealed class LoadExchange(SiloTopology topology, ClusterMonitor cluster, PeerMessenger messenger, IActivationGate gate, bool mayClaimDefault)
{
    // A single request in a window is not worth a message to every silo.
    private const int MinReportedRequests = 2;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<KeyspaceId, StrongBox<int>> _requests = new();
    private readonly Lock _lock = new();
    private readonly Dictionary<KeyspaceId, KeyspaceLoad> _loads = [];
    private MonotonicTime _windowEnd;

    /// <summary>Counts a request of a local caller that needs a leader.</summary>
    public void Count(KeyspaceId keyspace) => Interlocked.Increment(ref _requests.GetOrAdd(keyspace, static _ => new()).Value);

    public void OnReport(SiloId from, LoadReport report)
    {
        lock (_lock)
        {
            if (FollowsCallers(report.Keyspace) && topology.Placement.Topology.FindSilo(from) is { } sender)
            {
                var load = _loads[report.Keyspace] = _loads.GetValueOrDefault(report.Keyspace) ?? new KeyspaceLoad(topology.Home);
                load.Add(sender.Datacenter, report.Requests, report.ClaimsLeaders);
                topology.SetClaimant(report.Keyspace, load.Claimant);
            }
        }
    }

    public void Tick(MonotonicTime now)
    {
        if (now < _windowEnd)
        {
            return;
        }

        _windowEnd = now + Window;
        var claimed = EndWindows();
        foreach (var keyspace in _requests.Keys.Union(claimed))
        {
            var report = new LoadReport(keyspace, _requests.TryRemove(keyspace, out var count) ? count.Value : 0, claimed.Contains(keyspace));
            if ((report.Requests >= MinReportedRequests || report.ClaimsLeaders) && FollowsCallers(keyspace))
            {
                Broadcast(report);
            }
        }
    }

    /// <returns>The keyspaces whose leaders this datacenter claims.</returns>
    private List<KeyspaceId> EndWindows()
    {
        List<KeyspaceId> claimed = [];
        lock (_lock)
        {
            foreach (var (keyspace, load) in _loads)
            {
                if (load.EndWindow() && cluster.MayLead && (mayClaimDefault || keyspace != KeyspaceId.Default))
                {
                    claimed.Add(keyspace);
                }

                topology.SetClaimant(keyspace, FollowsCallers(keyspace) ? load.Claimant : DatacenterId.None);
                if (load.IsIdle)
                {
                    _loads.Remove(keyspace);
                }
            }
        }

        return claimed;
    }

    private bool FollowsCallers(KeyspaceId keyspace) => keyspace == KeyspaceId.Default
        ? topology.Placement.Topology.Goal.PrimaryDatacenter == DatacenterId.None
        : topology.Placement.KeyspaceOf(new BucketId(0) { Keyspace = keyspace }) is { Rules.HasAutomaticLeaders: true };

    private void Broadcast(LoadReport report)
    {
        foreach (var silo in topology.Placement.Topology.Silos)
        {
            if (silo.Id == topology.Local && !gate.IsShared)
            {
                OnReport(silo.Id, report);
            }
            else if (cluster.View.IsReachable(silo.Id))
            {
                // The links deliver it to all processes that share a database.
                messenger.TrySend(silo.Id, report);
            }
        }
    }
}
