namespace OrleansStore.Buckets.Replicas;

/// <summary>A new due time of a bucket.</summary>
/// <param name="At">The time at which the bucket must be woken, or null for never.</param>
public readonly record struct DueTimeChange(WallTime? At);
