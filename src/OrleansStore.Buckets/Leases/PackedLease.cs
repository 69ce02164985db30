using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Leases;

/// <summary>The record of a lease in its owning bucket.</summary>
/// <param name="Record">The record.</param>
internal readonly record struct PackedLease(PackedRecord Record)
{
    public StoreKey Key => new(Record.Namespace, Record.Key);

    public TimeSpan TimeToLive => LeaseState.TimeToLiveOf(Record.Value.Span);

    /// <summary>The guard that holds while this lease exists. The id of a local lease may be used again, so its nonce is compared too.</summary>
    public Guard Lives => LocalLease.Read(Record.Value.Span) is null ? Guard.Exists(Key) : Guard.ValueEquals(Key, Record.Value);

    /// <summary>The logged expiry, which a keep-alive can cancel. Null if no expiry is in the log.</summary>
    public WallTime? EndsAt => Record.ExpiresAt;
}
