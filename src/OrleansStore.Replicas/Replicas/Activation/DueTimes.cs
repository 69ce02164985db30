using OrleansStore.Service.Replicas.Resources;

namespace OrleansStore.Service.Replicas.Activation;

/// <summary>The times at which buckets must be woken, whether or not they are in memory. Safe for concurrent use.</summary>
internal sealed class DueTimes(SiloClock clock)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();

    // Invariant: both hold the same buckets and times.
    private readonly SortedSet<(WallTime At, BucketId Bucket)> _byTime = [];
    private readonly Dictionary<BucketId, WallTime> _byBucket = [];

    // Buckets that could not be woken, with their retry times on the monotonic clock.
    private readonly Dictionary<BucketId, MonotonicTime> _retries = [];

    /// <summary>Replaces the due time of a bucket. Null means never.</summary>
    public void Set(BucketId bucket, WallTime? at)
    {
        lock (_gate)
        {
            if (_byBucket.Remove(bucket, out var previous))
            {
                _byTime.Remove((previous, bucket));
            }

            if (at is { } time)
            {
                _byBucket[bucket] = time;
                _byTime.Add((time, bucket));
            }
        }
    }

    /// <summary>Schedules another wake-up soon, because the bucket could not be loaded when it was due.</summary>
    public void RetrySoon(BucketId bucket)
    {
        lock (_gate)
        {
            _retries[bucket] = clock.Now + RetryDelay;
        }
    }

    /// <summary>Removes and returns a bucket that is due; null if there is none.</summary>
    public BucketId? TakeDue()
    {
        lock (_gate)
        {
            foreach (var (refused, at) in _retries)
            {
                if (at <= clock.Now)
                {
                    _retries.Remove(refused);
                    return refused;
                }
            }

            if (_byTime.Count == 0 || _byTime.Min.At > clock.Wall)
            {
                return null;
            }

            var bucket = _byTime.Min.Bucket;
            _byTime.Remove(_byTime.Min);
            _byBucket.Remove(bucket);
            return bucket;
        }
    }
}
