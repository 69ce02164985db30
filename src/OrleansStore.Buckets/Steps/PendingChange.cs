using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Steps;

/// <summary>A change of one key that a step has decided, but that is not applied yet.</summary>
/// <param name="Record">The new record. Not valid for a deletion.</param>
/// <param name="Previous">The record before the change. Not valid if there was none.</param>
internal readonly record struct PendingChange(PackedRecord Record, PackedRecord Previous)
{
    /// <summary>The put or delete that makes the change; null for a range deletion and for the entry of a lock.</summary>
    public Operation? Source { get; init; }

    /// <summary>The index of the step of <see cref="Source"/>.</summary>
    public int Step { get; init; }

    /// <summary>Whether a deletion is reported as an expiration.</summary>
    public bool IsExpiration { get; init; }

    public StoreKey Key => Source?.Key ?? ((Record.IsValid ? Record : Previous) is var record ? new StoreKey(record.Namespace, record.Key) : default);
}
