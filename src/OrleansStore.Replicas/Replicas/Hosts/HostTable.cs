using System.Collections.Concurrent;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Hosts;

/// <summary>The hosts of all buckets that this process has used since its start. It creates them on demand. Safe for concurrent use.</summary>
internal sealed class HostTable(SiloTopology topology, SiloStorage storage, HostServices services)
{
    private readonly ConcurrentDictionary<BucketId, BucketHost> _hosts = new();

    /// <summary>A copy of the list of hosts.</summary>
    public IEnumerable<BucketHost> All => _hosts.Values;

    /// <summary>Returns the host of a bucket if it exists already.</summary>
    public BucketHost? Find(BucketId bucket) => _hosts.TryGetValue(bucket, out var host) ? host : null;

    /// <summary>The status of a bucket's local replica; null if it has not been loaded since the start.</summary>
    public ReplicaStatus? StatusOf(BucketId bucket) => Find(bucket)?.LastStatus;

    /// <summary>Returns the host of a bucket that has or should have a replica here; null for other buckets.</summary>
    public BucketHost? GetOrAdd(BucketId bucket) => Find(bucket) ?? (MayHold(bucket) ? Add(bucket) : null);

    /// <summary>As <see cref="GetOrAdd"/>, but null also for a bucket that is known to have moved away.</summary>
    public BucketHost? GetOrAddUnlessDeparted(BucketId bucket) => topology.HasDeparted(bucket) ? null : GetOrAdd(bucket);

    /// <summary>As <see cref="GetOrAddUnlessDeparted"/>, but null also if there is no memory for another host.</summary>
    public BucketHost? GetOrAddForRequest(BucketId bucket) =>
        topology.HasDeparted(bucket) ? null : Find(bucket) ?? (MayHold(bucket) ? AddWithinBudget(bucket) : null);

    /// <summary>Returns the host for a message from a leader, which may have added this datacenter under a topology that is not known here yet.</summary>
    public BucketHost? GetOrAddAsMember(BucketId bucket) => GetOrAdd(bucket) ?? (Exists(bucket) ? Add(bucket) : null);

    /// <summary>As <see cref="GetOrAddAsMember"/>, for a candidate, which may not know that the bucket has moved away.</summary>
    public BucketHost? GetOrAddAsVoter(BucketId bucket) => topology.HasDeparted(bucket) ? null : GetOrAddAsMember(bucket);

    /// <summary>Unloads a bucket in any state. The task completes when its log is closed.</summary>
    public Task CloseAsync(BucketId bucket) => Find(bucket)?.CloseAsync() ?? Task.CompletedTask;

    /// <summary>Removes the hosts of the buckets that a topology does not have, so that they receive no more input.</summary>
    public void RemoveDeleted(PlacementMap placement, Action<BucketHost> onRemoved)
    {
        foreach (var (bucket, host) in _hosts)
        {
            if (!placement.Contains(bucket) && Remove(bucket))
            {
                onRemoved(host);
            }
        }
    }

    private bool Exists(BucketId bucket) => storage.IsOpen && topology.Placement.Contains(bucket);

    /// <summary>Whether the ring assigns a bucket to this datacenter, this datacenter founded it, or storage holds data of it.</summary>
    private bool MayHold(BucketId bucket)
    {
        if (!Exists(bucket))
        {
            return false;
        }

        var placement = topology.Placement;
        return placement.IsHeldBy(bucket, topology.Local)
            || (placement.HasChanged && (placement.FoundersOf(bucket).Contains(topology.Local) || storage.FoundAtStart.ContainsKey(bucket)));
    }

    private BucketHost? AddWithinBudget(BucketId bucket)
    {
        if (services.ReplicaBudget.MayAddHost())
        {
            return Add(bucket);
        }

        // A request from another process has activated the bucket's actor, which otherwise ends only when its replica is unloaded.
        services.Gate.Actors?.Dismiss(bucket);
        return null;
    }

    private BucketHost? Add(BucketId bucket)
    {
        var created = new BucketHost(bucket, services);
        var host = _hosts.GetOrAdd(bucket, created);
        services.ReplicaBudget.CountHosts(host == created ? 1 : 0);
        if (Exists(bucket))
        {
            return host;
        }

        // The keyspace was deleted concurrently. Either this check sees the deletion, or RemoveDeleted sees the host.
        Remove(bucket);
        return null;
    }

    private bool Remove(BucketId bucket)
    {
        var isRemoved = _hosts.TryRemove(bucket, out _);
        services.ReplicaBudget.CountHosts(isRemoved ? -1 : 0);
        return isRemoved;
    }
}
