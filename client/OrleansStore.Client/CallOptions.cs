namespace OrleansStore.Client;

/// <summary>Options that every call accepts. Immutable.</summary>
public record CallOptions
{
    /// <summary>The timeout of the call including all retries, from 1 ms to <see cref="MaxTimeout"/>; null for the client's default.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is out of range.</exception>
    public TimeSpan? Timeout { get; init => field = Arguments.Duration(value, MaxTimeout, nameof(Timeout)); }

    /// <summary>
    /// The position that the caller has seen. Responses advance it, and non-linearizable reads return at least this state, whichever replica serves them. Null
    /// if the caller does not need this guarantee.
    /// </summary>
    /// <remarks><see cref="StoreSession"/> sets it for every call.</remarks>
    public StorePosition? Seen { get; init; }

    /// <summary>The longest timeout that a store accepts: 60 s.</summary>
    public static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(60);
}
