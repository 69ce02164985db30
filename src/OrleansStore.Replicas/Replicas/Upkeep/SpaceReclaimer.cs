using Microsoft.Extensions.Logging;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Upkeep;

/// <summary>Monitors the free disk space. While it is short, it has the buckets take the snapshots that free some.</summary>
internal sealed class SpaceReclaimer(
    SiloStorage storage, LoadedHosts loaded, BucketWaker waker, IActivationGate gate, WorkGroup work, SiloClock clock, ILogger logger)
{
    // The number of unloaded buckets that are woken in one round, because a new snapshot of theirs may free disk space.
    private const int MaxWokenPerRound = 4;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReclaimInterval = TimeSpan.FromSeconds(5);

    // The buckets that have a snapshot, the largest first. Records that were deleted in them may still be on disk.
    private Queue<BucketId> _candidates = new();
    private MonotonicTime _nextCheck;
    private MonotonicTime _nextReclaim;
    private bool _isShort;

    public void Tick()
    {
        if (storage.Current is not { Failure: null } opened || clock.Now < _nextCheck)
        {
            return;
        }

        // The log measures free space only when it writes, but other programs can fill or free the disk at any time.
        _nextCheck = clock.Now + CheckInterval;
        work.RunBlocking("space-check", async () => await opened.CheckSpaceAsync());
        var shortage = opened.Shortage;
        if (shortage is null && _isShort)
        {
            _isShort = false;
            logger.LogSpaceAmple();
        }
        else if (shortage is not null && !_isShort)
        {
            _isShort = true;
            logger.LogSpaceShort(shortage);
            _candidates = new(ListBySnapshotSize());
        }

        if (_isShort && clock.Now >= _nextReclaim)
        {
            _nextReclaim = clock.Now + ReclaimInterval;
            Reclaim();
        }
    }

    private IEnumerable<BucketId> ListBySnapshotSize() => storage.ListBuckets()
        .Select(bucket => (Bucket: bucket, Size: storage.SnapshotBytesOf(bucket)))
        .Where(static each => each.Size > 0)
        .OrderByDescending(static each => each.Size).ThenBy(static each => each.Bucket)
        .Select(static each => each.Bucket);

    /// <summary>Lets all loaded buckets, and a few unloaded ones, check whether a snapshot would free disk space.</summary>
    private void Reclaim()
    {
        loaded.PostToAll(new HostInput.Capacity());
        loaded.PostToAll(new HostInput.IfLoaded(replica =>
        {
            // Only a leader that is awake can shorten the history.
            if (replica.State.HasExtraHistory)
            {
                replica.Wake(clock.Read());
            }
        }));
        for (var woken = 0; woken < MaxWokenPerRound && _candidates.TryDequeue(out var bucket);)
        {
            if (!loaded.Contains(bucket) && gate.IsHere(bucket))
            {
                waker.Wake(bucket);
                woken++;
            }
        }
    }
}
