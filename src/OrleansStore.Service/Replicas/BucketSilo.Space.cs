using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>Monitors, reports and reclaims disk space.</content>
public sealed partial class BucketSilo
{
    private static readonly TimeSpan SpaceCheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReclaimInterval = TimeSpan.FromSeconds(5);

    // The number of unloaded buckets that are woken in one round, because a new snapshot of theirs may free disk space.
    private const int MaxReclaimed = 4;

    private readonly Queue<BucketId> _toReclaim = new();
    private MonotonicTime _nextSpaceCheck;
    private MonotonicTime _nextReclaim;
    private bool _isSpaceShort;

    /// <summary>
    /// Describes the resource that this process lacks for writes; null if there is none. It still serves requests, and other datacenters take the writes if
    /// they can.
    /// </summary>
    public string? Shortage => _storage?.Shortage;

    /// <summary>Called with each tick.</summary>
    private void CheckSpace()
    {
        if (_storage is not { Failure: null } storage || Now < _nextSpaceCheck)
        {
            return;
        }

        // The log measures free space only when it writes, but other programs can fill or free the disk at any time.
        _nextSpaceCheck = Now + SpaceCheckInterval;
        RunInBackground(async () => await storage.CheckSpaceAsync());
        var shortage = storage.Shortage;
        if (shortage is null == _isSpaceShort)
        {
            _isSpaceShort = shortage is not null;
            if (shortage is null)
            {
                LogSpaceAmple();
            }
            else
            {
                LogSpaceShort(shortage);
                FindReclaimable(storage);
            }
        }

        if (_isSpaceShort && Now >= _nextReclaim)
        {
            _nextReclaim = Now + ReclaimInterval;
            Reclaim();
        }
    }

    /// <summary>Notes the buckets that have a snapshot and are not in memory, the largest first: what was deleted in them may still be on disk.</summary>
    private void FindReclaimable(IReplicaStorage storage)
    {
        _toReclaim.Clear();
        foreach (var bucket in storage.ListBuckets()
            .Select(summary => (summary.Bucket, Size: storage.Snapshots.Newest(summary.Bucket)?.SizeBytes ?? 0))
            .Where(static each => each.Size > 0)
            .OrderByDescending(static each => each.Size).ThenBy(static each => each.Bucket))
        {
            _toReclaim.Enqueue(bucket.Bucket);
        }
    }

    /// <summary>Lets all loaded buckets, and a few unloaded ones, check whether a snapshot would free disk space.</summary>
    private void Reclaim()
    {
        PostToActive(new HostInput.Capacity());
        for (var woken = 0; woken < MaxReclaimed && _toReclaim.TryDequeue(out var bucket);)
        {
            if (!_active.ContainsKey(bucket) && Gate.IsHere(bucket))
            {
                WakeInTurn(bucket);
                woken++;
            }
        }
    }
}
