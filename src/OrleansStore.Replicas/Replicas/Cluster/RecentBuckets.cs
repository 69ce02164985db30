namespace OrleansStore.Service.Replicas.Cluster;

/// <summary>The most recently used buckets of a silo, which stay awake if datacenters are distant. Safe for concurrent use.</summary>
internal sealed class RecentBuckets(int capacity)
{
    private readonly Lock _gate = new();

    // Invariant: both hold the same buckets and times.
    private readonly Dictionary<BucketId, long> _lastUses = [];
    private readonly SortedSet<(long LastUse, BucketId Bucket)> _order = [];

    public int Capacity => capacity;

    /// <summary>Notes the last use of a bucket, to the second, and returns whether the bucket is one of the most recent.</summary>
    public bool Admit(BucketId bucket, MonotonicTime lastUse)
    {
        var second = lastUse.Ticks / TimeSpan.TicksPerSecond;
        lock (_gate)
        {
            if (_lastUses.TryGetValue(bucket, out var known) && known == second)
            {
                return true;
            }

            _order.Remove((known, bucket));
            _order.Add((_lastUses[bucket] = second, bucket));
            if (_order.Count > capacity)
            {
                _lastUses.Remove(_order.Min.Bucket);
                _order.Remove(_order.Min);
            }

            return _lastUses.ContainsKey(bucket);
        }
    }
}
