namespace OrleansStore.Client;

/// <summary>A record with a value of some type. Immutable if the value is.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
/// <param name="Key">The key, relative to the namespace of the view that read it.</param>
/// <param name="Revision">The revision that last changed the record. Pass it to <see cref="WriteCondition.RevisionIs"/>.</param>
/// <param name="Value">The value.</param>
public sealed record StoreItem<T>(StoreKey Key, Revision Revision, T Value)
{
    /// <summary>When the record expires; null if it has no expiry.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The lease that the record is attached to; null for none. The record is deleted when the lease ends.</summary>
    public LeaseId? Lease { get; init; }

    /// <inheritdoc cref="StoreItem.Flags"/>
    public uint Flags { get; init; }
}
