namespace OrleansStore.Service.Silos;

/// <summary>The progress of a keyspace's splits.</summary>
/// <param name="Buckets">The count after the completed doublings.</param>
/// <param name="WantedBuckets">The count after the ordered ones.</param>
/// <param name="SplitBuckets">The buckets that have split in the open doubling.</param>
/// <param name="WaitsFor">A sentence that says what holds up that doubling; null if nothing is known to.</param>
internal sealed record SplitStatus(int Buckets, int WantedBuckets, int SplitBuckets, string? WaitsFor)
{
    /// <summary>The size of a bucket at which the keyspace doubles by itself; 0 for never.</summary>
    public long SplitBytes { get; init; }

    /// <summary>The size at which a growing keyspace does so instead, while it uses fewer than 64 buckets; otherwise null.</summary>
    public long? GrowthBytes { get; init; }

    /// <summary>The count up to which it does so.</summary>
    public int MaxBuckets { get; init; }
}
