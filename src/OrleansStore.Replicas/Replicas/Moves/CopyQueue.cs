namespace OrleansStore.Service.Replicas.Moves;

/// <summary>Wakes the buckets that have to be copied to another datacenter, a limited number at a time. Safe for concurrent use.</summary>
/// <remarks>
/// A process copies only <see cref="SiloOptions.MaxMovingBuckets"/> buckets at a time, so the duration of a move is proportional to the number of buckets.
/// If all of them stayed awake and sent heartbeats meanwhile, the traffic would grow with the square of that number.
/// </remarks>
/// <param name="isWaiting">Whether a bucket that was woken the given time ago still waits for a copy slot.</param>
/// <param name="wake">Wakes a bucket.</param>
internal sealed class CopyQueue(Func<BucketId, TimeSpan, bool> isWaiting, Action<BucketId> wake)
{
    /// <summary>The most woken buckets that wait for a copy slot. It is enough to keep the slots busy while further buckets hold their elections.</summary>
    public const int MaxWaiting = 128;

    private readonly Lock _gate = new();
    private readonly Queue<BucketId> _queued = [];
    private readonly List<(BucketId Bucket, MonotonicTime WokenAt)> _woken = [];

    // Invariant: holds exactly the buckets in _queued and _woken.
    private readonly HashSet<BucketId> _known = [];

    /// <summary>Appends a bucket, unless it is queued or was woken and still waits.</summary>
    public void Add(BucketId bucket)
    {
        lock (_gate)
        {
            if (_known.Add(bucket))
            {
                _queued.Enqueue(bucket);
            }
        }
    }

    /// <summary>Wakes the next buckets in place of those that no longer wait.</summary>
    public void Advance(MonotonicTime now) => TakeNext(now)?.ForEach(wake);

    private List<BucketId>? TakeNext(MonotonicTime now)
    {
        lock (_gate)
        {
            for (var i = _woken.Count - 1; i >= 0; i--)
            {
                if (!isWaiting(_woken[i].Bucket, now - _woken[i].WokenAt))
                {
                    _known.Remove(_woken[i].Bucket);
                    _woken.RemoveAt(i);
                }
            }

            List<BucketId>? next = null;
            while (_woken.Count < MaxWaiting && _queued.TryDequeue(out var bucket))
            {
                if (isWaiting(bucket, TimeSpan.Zero))
                {
                    _woken.Add((bucket, now));
                    (next ??= []).Add(bucket);
                }
                else
                {
                    _known.Remove(bucket);
                }
            }

            return next;
        }
    }
}
