using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Ordered;

/// <summary>A change of one key that a step has decided, but that is not applied yet.</summary>
/// <param name="Record">The new record. Not valid for a deletion.</param>
/// <param name="Previous">The record before the change. Not valid if there was none.</param>
internal readonly record struct PendingChange(PackedRecord Record, PackedRecord Previous)
{
    public StoreKey Key => (Record.IsValid ? Record : Previous) is var record ? new StoreKey(record.Namespace, record.Key) : default;
}
