namespace OrleansStore.Client;

/// <summary>Options for a write. Immutable.</summary>
public sealed record WriteOptions : CallOptions
{
    /// <summary>
    /// How long the record of <see cref="IStore.PutAsync"/> lives after it is written, in [1 ms, <see cref="StoreLimits.MaxTimeToLive"/>].
    /// Null means the default of the keyspace, or no expiry if it has none.
    /// <see cref="System.Threading.Timeout.InfiniteTimeSpan"/> means no expiry in any keyspace.
    /// </summary>
    /// <remarks>
    /// Each put replaces the expiry of its record. An increment uses this option only if it creates the record. <see cref="IStore.CommitAsync"/> rejects it,
    /// because each operation of a transaction has its own <see cref="Operation.Expiry"/>.
    /// </remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public TimeSpan? TimeToLive
    {
        get;
        init
        {
            _ = value is { } time ? Expiry.After(time) : default;
            field = value;
        }
    }

    /// <summary>The lease that <see cref="IStore.PutAsync"/> attaches the record to; null for none. The record is deleted when the lease ends.</summary>
    /// <remarks>
    /// Each put replaces the lease of its record. <see cref="IStore.CommitAsync"/> rejects this option, because each operation of a transaction has its own
    /// <see cref="Operation.Owner"/>.
    /// </remarks>
    public LeaseId? Lease { get; init; }

    /// <summary>Whether the result may have <see cref="Revision.None"/> in place of the revision, if that makes the write faster.</summary>
    /// <remarks>
    /// It saves one of two round trips if the write changes one bucket under a lock or condition of another. The write is as durable and as visible as
    /// without it. Transactions with files ignore this option.
    /// </remarks>
    public bool OmitRevision { get; init; }

    /// <summary>The caller's id for the write, 1 to <see cref="RequestId.MaxKeyLength"/> characters of printable ASCII; null to generate an id.</summary>
    /// <remarks>
    /// <para>Two calls with the same key and content are one write, and the second returns the first result. This holds across processes and restarts for as
    /// long as the bucket remembers the key, 10 minutes by default. The same key with different content fails with
    /// <see cref="ErrorCode.IdempotencyMismatch"/>, but only in the same bucket. A retry that generates a new record key can go to another bucket and be
    /// applied too, so derive record keys from the id of the request.</para>
    /// <para>The key must not begin or end with a space, because transports may trim it. It must not begin with <c>s:</c> or <c>k:</c>, which are the prefixes
    /// of the text form of a <see cref="RequestId"/>.</para>
    /// </remarks>
    /// <exception cref="ArgumentException">The value is out of range.</exception>
    public string? IdempotencyKey
    {
        get;
        init
        {
            if (value is not null)
            {
                _ = RequestId.ForKey(value);
                if (value[0] == ' ' || value[^1] == ' ')
                {
                    throw new ArgumentException("An idempotency key must not begin or end with a space.", nameof(value));
                }

                if (value.StartsWith("s:", StringComparison.Ordinal) || value.StartsWith("k:", StringComparison.Ordinal))
                {
                    throw new ArgumentException("An idempotency key must not begin with 's:' or 'k:', which are reserved for request ids.", nameof(value));
                }
            }

            field = value;
        }
    }

    /// <summary>The put that the options ask for.</summary>
    internal static Operation Put(StoreKey key, ReadOnlyMemory<byte> value, string? contentType, WriteOptions? options) =>
        Operation.Put(key, value, contentType, options?.TimeToLive is { } time ? Expiry.After(time) : Expiry.Never, options?.Lease?.Owner);

    /// <summary>The options of the transaction that a put becomes.</summary>
    internal static WriteOptions? ForCommit(WriteOptions? options) =>
        options is null or { TimeToLive: null, Lease: null } ? options : options with { TimeToLive = null, Lease = null };

    /// <exception cref="ArgumentException">The options are those of a put.</exception>
    internal static WriteOptions? CheckForCommit(WriteOptions? options) => options is { TimeToLive: not null } or { Lease: not null }
        ? throw new ArgumentException(
            "TimeToLive applies only to PutAsync and IncrementAsync, and Lease only to PutAsync. In a transaction, set them on each operation.",
            nameof(options))
        : options;
}
