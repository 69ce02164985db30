using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Steps;

/// <summary>A change of one key or range that a step has decided, but that is not applied yet.</summary>
/// <param name="Key">The key. The previous record is not kept, because it may be large and in tables.</param>
/// <param name="Record">The new record. Not valid for a deletion.</param>
internal readonly record struct PendingChange(StoreKey Key, PackedRecord Record = default)
{
    /// <summary>The put or delete that makes the change; null for a range deletion and for the entry of a lock.</summary>
    public Operation? Source { get; init; }

    /// <summary>The index of the step of <see cref="Source"/>.</summary>
    public int Step { get; init; }

    /// <summary>Whether a deletion is reported as an expiration.</summary>
    public bool IsExpiration { get; init; }

    /// <summary>The range whose records are all deleted; null for the change of one key.</summary>
    public KeyRange? Range { get; init; }
}
