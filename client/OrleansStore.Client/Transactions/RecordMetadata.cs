namespace OrleansStore.Client.Transactions;

/// <summary>The expiry, lease and flags of a put. The default value is that of a new record.</summary>
/// <param name="Expiry">When the record expires.</param>
/// <param name="Lease">Its lease, or null.</param>
/// <param name="Flags">Its flags.</param>
internal readonly record struct RecordMetadata(Expiry Expiry, LeaseId? Lease, uint Flags)
{
    /// <summary>Returns the metadata that a put needs to leave those of an existing record unchanged.</summary>
    /// <remarks>A record without an expiry is written as permanent. Otherwise it would get the default time to live of its keyspace.</remarks>
    public static RecordMetadata Keep(DateTimeOffset? expiresAt, LeaseId? lease, uint flags) =>
        new(expiresAt is { } end ? Expiry.At(new WallTime(end.ToUnixTimeMilliseconds())) : Expiry.Permanent, lease, flags);

    public static RecordMetadata Of(Operation put) =>
        new(put.Expiry, put.Owner is { Kind: RecordOwnerKind.Lease } owner ? new LeaseId(owner.Id) : null, put.Flags);

    /// <summary>The instant of expiry, if the put names one. Only the store knows when a time to live ends.</summary>
    public DateTimeOffset? ExpiresAt =>
        Expiry.Kind == ExpiryKind.At && !Expiry.IsPermanent ? DateTimeOffset.FromUnixTimeMilliseconds(Expiry.Milliseconds) : null;

    public Operation Put(StoreKey key, ReadOnlyMemory<byte> value, string? contentType) => Operation.Put(key, value, contentType, Expiry, Lease?.Owner, Flags);
}
