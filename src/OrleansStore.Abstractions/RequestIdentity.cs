namespace OrleansStore;

/// <summary>A request id together with the acknowledged sequence number of its session. The default value is a request without an id.</summary>
public readonly record struct RequestIdentity
{
    // For an idempotency key this holds IsPerSlot, because every write copies the identity several times.
    private readonly ulong _state;

    /// <summary>Creates an identity.</summary>
    /// <param name="id">The request id.</param>
    /// <param name="answeredUpTo">
    /// For a session, the sequence number up to which the sender has received all results and will not retry, so that the bucket may discard them. It must be
    /// below the sequence number of the id. For other forms it is 0.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="answeredUpTo"/> is out of range.</exception>
    public RequestIdentity(RequestId id, ulong answeredUpTo = 0)
    {
        if (id.Form == RequestIdForm.Session)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(answeredUpTo, id.Sequence);
        }
        else
        {
            ArgumentOutOfRangeException.ThrowIfNotEqual(answeredUpTo, 0UL);
        }

        Id = id;
        _state = answeredUpTo;
    }

    /// <summary>The request id.</summary>
    public RequestId Id { get; }

    /// <summary>The last sequence number of the session up to which all requests are answered; 0 for none and for other forms.</summary>
    public ulong AnsweredUpTo => Id.Key is null ? _state : 0;

    /// <summary>Whether a bucket of a growing keyspace knows this idempotency key only in the slots of the request's keys. It needs feature level 9.</summary>
    internal bool IsPerSlot
    {
        get => Id.Key is not null && _state != 0;
        init => _state = Id.Key is null ? _state : value ? 1UL : 0;
    }
}
