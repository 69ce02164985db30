namespace OrleansStore.Client;

/// <summary>Options for querying the outcome of a write. Immutable.</summary>
public sealed record OutcomeOptions : CallOptions
{
    /// <summary>
    /// When the write was first sent, by a clock within a minute of the store's; null if unknown. It applies only to caller-supplied ids
    /// (<see cref="WriteOptions.IdempotencyKey"/>).
    /// </summary>
    /// <remarks>
    /// A bucket forgets such an id after some time, 10 minutes by default. This time lets the bucket distinguish an id that never arrived from one that it has
    /// forgotten. Without it, an unknown id is reported as <see cref="OutcomeStatus.Expired"/> once the bucket has forgotten any id.
    /// </remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is before 1970.</exception>
    public DateTimeOffset? FirstSent
    {
        get;
        init => field = value is { } time ? Arguments.InRange(time, DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue, nameof(FirstSent)) : null;
    }

    /// <summary>The keyspace of the key, if the write named one (<see cref="Operation.In"/>); null for the client's keyspace.</summary>
    public string? Keyspace { get; init; }

    /// <summary><see cref="FirstSent"/> as the store takes it.</summary>
    internal WallTime? FirstSentTime => FirstSent is { } time ? new WallTime(time.ToUnixTimeMilliseconds()) : null;
}
