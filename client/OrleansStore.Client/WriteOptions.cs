namespace OrleansStore.Client;

/// <summary>How a write is sent. Immutable.</summary>
public sealed record WriteOptions : CallOptions
{
    /// <summary>
    /// How long the record of <see cref="IStore.PutAsync"/> lives after it is written, in [1 ms, <see cref="StoreLimits.MaxTimeToLive"/>].
    /// Null means the default of the keyspace, or no expiry if it has none.
    /// <see cref="System.Threading.Timeout.InfiniteTimeSpan"/> means no expiry in any keyspace.
    /// </summary>
    /// <remarks>Each put says anew how long its record stays. The operations of a transaction say so themselves (<see cref="Operation.Expiry"/>): <see cref="IStore.CommitAsync"/> refuses this option.</remarks>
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

    /// <summary>The lease that the record of <see cref="IStore.PutAsync"/> belongs to: it ends with it. Null for none.</summary>
    /// <remarks>Each put says anew to which lease its record belongs. The operations of a transaction say so themselves (<see cref="Operation.Owner"/>): <see cref="IStore.CommitAsync"/> refuses this option.</remarks>
    public LeaseId? Lease { get; init; }

    /// <summary>The caller's own id of the write, 1 to <see cref="RequestId.MaxKeyLength"/> characters of printable ASCII; null to be given one.</summary>
    /// <remarks>
    /// <para>Two calls with the same key and the same content are one write: the second gets the first answer, also from another process and after a restart, for as long as the bucket
    /// remembers it (10 minutes unless the store is configured otherwise). The same key with other content fails with <see cref="ErrorCode.IdempotencyMismatch"/>.</para>
    /// <para>A space at either end is refused, because transports may take it off; and what begins with <c>s:</c> or <c>k:</c>, because it could not be told from the text of a <see cref="RequestId"/>.</para>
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
                    throw new ArgumentException("An idempotency key neither begins nor ends with a space.", nameof(value));
                }

                if (value.StartsWith("s:", StringComparison.Ordinal) || value.StartsWith("k:", StringComparison.Ordinal))
                {
                    throw new ArgumentException("An idempotency key begins neither with s: nor with k:, as the text of a request id does.", nameof(value));
                }
            }

            field = value;
        }
    }

    /// <summary>The put that the options ask for.</summary>
    internal static Operation Put(StoreKey key, ReadOnlyMemory<byte> value, string? contentType, WriteOptions? options) =>
        Operation.Put(key, value, contentType, options?.TimeToLive is { } time ? Expiry.After(time) : Expiry.Never, options?.Lease?.Owner);

    /// <summary>The options of the transaction that a put becomes.</summary>
    internal static WriteOptions? ForCommit(WriteOptions? options) => options is null or { TimeToLive: null, Lease: null } ? options : options with { TimeToLive = null, Lease = null };

    /// <exception cref="ArgumentException">The options are those of a put.</exception>
    internal static void CheckForCommit(WriteOptions? options)
    {
        if (options is { TimeToLive: not null } or { Lease: not null })
        {
            throw new ArgumentException("The puts of a transaction say themselves how long their records stay, and to which lease they belong.", nameof(options));
        }
    }
}
