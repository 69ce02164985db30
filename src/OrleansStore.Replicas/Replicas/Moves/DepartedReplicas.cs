using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Moves;

/// <summary>Makes the replicas of buckets that have moved away drop their records, and closes them.</summary>
/// <remarks>
/// One order may not suffice: the replica may be closed before it has saved its log-only snapshot, or may have applied more than the new members had stored.
/// The pauses between orders double, because a replica at an old feature level never drops its records.
/// </remarks>
internal sealed class DepartedReplicas(HostTable hosts, LoadedHosts loaded, SiloTopology topology, SiloStorage storage, SiloClock clock)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(3);

    private MonotonicTime _orderedAt;
    private TimeSpan _pause = FirstPause;

    public bool IsAnyAwake => topology.Departed.Any(loaded.IsAwake);

    /// <summary>Whether a replica still has its records, and the pause after the last order is over.</summary>
    public bool IsRetryDue => clock.Now - _orderedAt >= _pause && topology.Departed.Any(HasRecords);

    public bool HasRecords(BucketId bucket) => topology.HasDeparted(bucket) && storage.Current?.Snapshots.Newest(bucket)?.Revision > Revision.None;

    /// <summary>Returns <see cref="IsRetryDue"/>, and starts the next pause if it was.</summary>
    public bool TryBeginRetry()
    {
        var isDue = IsRetryDue;
        (_orderedAt, _pause) = isDue ? (clock.Now, 2 * _pause) : (_orderedAt, _pause);
        return isDue;
    }

    /// <summary>Orders a replica to drop its records. It keeps its term, vote and last entry, so it cannot come back as a replica that never voted.</summary>
    public void Vacate(BucketId bucket, LogIndex commit, bool isFirstOrder)
    {
        (_orderedAt, _pause) = (clock.Now, isFirstOrder ? FirstPause : _pause);
        hosts.GetOrAddAsMember(bucket)?.Post(new HostInput.Vacate(commit));
    }

    /// <summary>Closes the replicas that are awake, for example after a late message from a former leader. No leader would let them hibernate again.</summary>
    public async Task CloseAwakeAsync()
    {
        foreach (var bucket in topology.Departed.Where(loaded.IsAwake))
        {
            await hosts.CloseAsync(bucket);
        }
    }
}
