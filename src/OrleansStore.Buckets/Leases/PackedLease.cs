using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Leases;

/// <summary>The record of a lease in its owning bucket.</summary>
/// <param name="Record">The record.</param>
internal readonly record struct PackedLease(PackedRecord Record)
{
    public StoreKey Key => new(Record.Namespace, Record.Key);

    public TimeSpan TimeToLive => LeaseState.TimeToLiveOf(Record.Value.Span);

    /// <summary>The logged expiry, which a keep-alive can cancel. Null if no expiry is in the log.</summary>
    public WallTime? EndsAt => Record.ExpiresAt;
}
