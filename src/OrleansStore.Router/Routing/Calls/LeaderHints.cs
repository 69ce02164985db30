namespace OrleansStore.Service.Routing.Calls;

/// <summary>The last known leader of each bucket. A hint saves a hop but may be wrong. Safe for concurrent use.</summary>
/// <param name="bucketCount">The first number of buckets.</param>
internal sealed class LeaderHints(int bucketCount)
{
    // Four bytes per bucket, and no lock: a lost update costs a redirect.
    private volatile int[] _leaders = new int[bucketCount];

    /// <summary>The presumed leader; <see cref="DatacenterId.None"/> if there is no hint.</summary>
    public DatacenterId Find(BucketId bucket) => new((ushort)Volatile.Read(ref _leaders[bucket.Number]));

    public void Learn(BucketId bucket, DatacenterId leader) => Volatile.Write(ref _leaders[bucket.Number], leader.Value);

    /// <summary>Removes a wrong hint, unless another request has already replaced it.</summary>
    public void Drop(BucketId bucket, DatacenterId wrong) =>
        Interlocked.CompareExchange(ref _leaders[bucket.Number], DatacenterId.None.Value, wrong.Value);

    /// <summary>Makes room for more buckets. A child starts with the hint of its parent. Calls must not overlap.</summary>
    public void Grow(int count)
    {
        if (_leaders is var known && count > known.Length)
        {
            _leaders = [.. Enumerable.Range(0, count).Select(number => known[number % known.Length])];
        }
    }
}
