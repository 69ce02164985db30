using System.Collections.Immutable;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Consensus;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Routing;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Answers status queries from memory, without waking any bucket.</content>
public sealed partial class BucketSilo : IStoreStatusSource
{
    // The stored state at startup, for buckets that have not been loaded since.
    private readonly Dictionary<BucketId, BucketSummary> _stored = [];

    /// <inheritdoc/>
    public StoreId StoreId => _storage?.Identity.StoreId ?? StoreId.None;

    /// <inheritdoc/>
    public ImmutableArray<LinkStatus> Links() => [.. _environment.Links.Status()];

    /// <inheritdoc/>
    public ValueTask<Func<BucketId, LocalReplicaStatus?>> FindReplicasAsync() => new(FindReplica);

    /// <summary>
    /// Lists this process's view of the datacenter's replicas in bucket order, for the other silos that share its storage. A replica in another process is
    /// listed as it was last seen here.
    /// </summary>
    public IEnumerable<SeenReplica> ListReplicas()
    {
        var stored = ListStoredCommits();
        var placement = Placement;
        return (placement.HasChanged ? ListOwnBuckets().Union(stored.Keys).Union(ListCountedOn()).Order() : ListOwnBuckets()).Select(
            bucket => new SeenReplica(bucket, Gate.IsHere(bucket), IsSettledOrUnneeded(bucket, stored), LastKnownStatus(bucket))
            {
                Voters = placement.HasChanged ? VotersOf(bucket, stored) : 0
            });
    }

    /// <summary>The status of a bucket's replica in this process; null if there is no replica, or another process may host it.</summary>
    private LocalReplicaStatus? FindReplica(BucketId bucket) => Placement.IsHeldBy(bucket, Local) && Gate.IsHere(bucket) ? LastKnownStatus(bucket) : null;

    private LocalReplicaStatus LastKnownStatus(BucketId bucket)
    {
        if (!_hosts.TryGetValue(bucket, out var host) || host.LastStatus is not { } status)
        {
            var stored = _stored.GetValueOrDefault(bucket);
            var state = host?.State == HostState.Failed ? "failed" : "hibernated";
            return new LocalReplicaStatus(DatacenterId.None, stored.HardState.Term, stored.HardState.Commit, LogIndex.None, state);
        }

        var isAwake = host.IsAwake;
        return new LocalReplicaStatus(
            isAwake ? new DatacenterId(status.Leader.Datacenter) : DatacenterId.None,
            status.Term,
            status.Commit,
            isAwake ? status.Applied : LogIndex.None,
            host.State == HostState.Failed ? "failed" : isAwake ? RoleOf(status) : "hibernated");
    }

    /// <summary>Counts the local replicas by state. Buckets that were never used count as hibernated.</summary>
    private Dictionary<string, int> CountReplicas()
    {
        var counts = new Dictionary<string, int>(StringComparer.Ordinal)
        {
            ["leader"] = 0,
            ["follower"] = 0,
            ["candidate"] = 0,
            ["hibernated"] = 0,
            ["failed"] = 0
        };
        foreach (var bucket in Placement.AllBuckets)
        {
            if (FindReplica(bucket) is { } replica)
            {
                counts[replica.State]++;
            }
        }

        return counts;
    }

    internal static string RoleOf(ReplicaStatus status) => status.Role switch
    {
        RaftRole.Leader => "leader",
        RaftRole.Follower => "follower",
        _ => "candidate",
    };
}
