namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>A change that a watch received.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Revision">Its revision.</param>
/// <param name="Key">The number of the key.</param>
/// <param name="Value">The number of the value, or 0 if the record was deleted.</param>
internal readonly record struct WatchedChange(BucketId Bucket, ulong Revision, int Key, int Value);
