namespace OrleansStore.Service.Routing.Calls;

/// <summary>The last known leader of each bucket. A hint saves a hop but may be wrong. Safe for concurrent use.</summary>
/// <param name="bucketCount">The store's buckets; that number never changes.</param>
internal sealed class LeaderHints(int bucketCount)
{
    // Four bytes per bucket, and no lock: a lost update costs a redirect.
    private readonly int[] _leaders = new int[bucketCount];

    /// <summary>The presumed leader; <see cref="DatacenterId.None"/> if there is no hint.</summary>
    public DatacenterId Find(BucketId bucket) => new((ushort)Volatile.Read(ref _leaders[bucket.Number]));

    public void Learn(BucketId bucket, DatacenterId leader) => Volatile.Write(ref _leaders[bucket.Number], leader.Value);

    /// <summary>Removes a wrong hint, unless another request has already replaced it.</summary>
    public void Drop(BucketId bucket, DatacenterId wrong) =>
        Interlocked.CompareExchange(ref _leaders[bucket.Number], DatacenterId.None.Value, wrong.Value);
}
