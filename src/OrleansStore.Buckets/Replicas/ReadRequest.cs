namespace OrleansStore.Buckets.Replicas;

/// <summary>A read of one record.</summary>
/// <param name="Key">The key; it is in this bucket.</param>
/// <param name="Consistency">The required consistency.</param>
/// <param name="Deadline">When the client stops waiting.</param>
public sealed record ReadRequest(StoreKey Key, ReadConsistency Consistency, MonotonicTime Deadline) : BucketRequest(Deadline)
{
    /// <summary>Whether only the record must be current, so that the revision and index of the bucket may miss acknowledged writes of other keys.</summary>
    internal bool IgnoresOtherKeys { get; init; }
}
