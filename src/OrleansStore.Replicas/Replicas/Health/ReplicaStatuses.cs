using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Moves;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Status;

namespace OrleansStore.Service.Replicas.Health;

/// <summary>Answers status queries about the local replicas from memory, without waking any bucket. Safe for concurrent use.</summary>
internal sealed class ReplicaStatuses(
    HostTable hosts, SettledReplicas settled, SiloTopology topology, SiloStorage storage, IActivationGate gate, FailureReporter failures)
{
    public static string RoleOf(ReplicaStatus status) => status.Role switch
    {
        RaftRole.Leader => "leader",
        RaftRole.Follower => "follower",
        _ => "candidate",
    };

    /// <inheritdoc cref="BucketSilo.ListReplicas"/>
    public IEnumerable<SeenReplica> List()
    {
        var commits = storage.ListCommits();
        var hasChanged = topology.Placement.HasChanged;
        var buckets = hasChanged ? topology.ListOwnBuckets().Union(commits.Keys).Union(settled.StillVoting).Order() : topology.ListOwnBuckets();
        return buckets.Select(bucket => new SeenReplica(bucket, gate.IsHere(bucket), settled.IsSettledOrUnneeded(bucket, commits), LastKnown(bucket))
        {
            Voters = hasChanged ? settled.VotersOf(bucket, commits) : 0,
            LastInMemory = hosts.Find(bucket) is { State: HostState.Active, LastStatus: { } status } ? status.LastIndex : LogIndex.None,
        });
    }

    /// <summary>The status of a bucket's replica in this process; null if there is no replica, or another process may host it.</summary>
    public LocalReplicaStatus? Find(BucketId bucket) => topology.Placement.IsHeldBy(bucket, topology.Local) && gate.IsHere(bucket) ? LastKnown(bucket) : null;

    /// <summary>Counts the local replicas by state. Buckets that were never used count as hibernated.</summary>
    public Dictionary<string, int> CountByState()
    {
        var counts = new Dictionary<string, int>(StringComparer.Ordinal)
        {
            ["leader"] = 0,
            ["follower"] = 0,
            ["candidate"] = 0,
            ["hibernated"] = 0,
            ["failed"] = 0,
        };
        foreach (var bucket in topology.Placement.AllBuckets)
        {
            if (Find(bucket) is { } replica && (replica.Commit > LogIndex.None || !topology.Placement.IsNewChild(bucket)))
            {
                counts[replica.State]++;
            }
        }

        return counts;
    }

    private LocalReplicaStatus LastKnown(BucketId bucket)
    {
        var host = hosts.Find(bucket);
        if (host?.LastStatus is not { } status)
        {
            var stored = storage.FoundAtStart.GetValueOrDefault(bucket);
            var state = host is { State: HostState.Failed } || failures.HasTableDamage(bucket) ? "failed" : "hibernated";
            return new LocalReplicaStatus(DatacenterId.None, stored.HardState.Term, stored.HardState.Commit, LogIndex.None, state);
        }

        var isAwake = host.IsAwake;
        return new LocalReplicaStatus(
            isAwake ? new DatacenterId(status.Leader.Datacenter) : DatacenterId.None,
            status.Term,
            status.Commit,
            isAwake ? status.Applied : LogIndex.None,
            host.State == HostState.Failed || host.AwaitsRepair || status.RepairIndex is not null ? "failed" : isAwake ? RoleOf(status) : "hibernated");
    }
}
