namespace OrleansStore;

/// <content>Taking a lock.</content>
public sealed partial class Operation
{
    private const uint WaitsFlag = 1u << 31;

    /// <summary>The number of concurrent holders that the lock allows; 0 for other kinds of operation.</summary>
    public int Permits => Kind == OperationKind.Lock ? (int)(Flags & ~WaitsFlag) : 0;

    /// <summary>Whether the request joins the wait queue if the lock is held, instead of failing.</summary>
    public bool Waits => Kind == OperationKind.Lock && (Flags & WaitsFlag) != 0;

    /// <summary>Acquires a lock. The revision of the result is the fence, which together with <paramref name="request"/> forms the holder's token.</summary>
    /// <param name="request">The lock's name and a nonce; without a fence.</param>
    /// <param name="timeToLive">
    /// How long the lock outlives the last keep-alive; in [<see cref="StoreLimits.MinLockTimeToLive"/>, <see cref="StoreLimits.MaxLockTimeToLive"/>].
    /// </param>
    /// <param name="permits">
    /// The number of concurrent holders, at most <see cref="StoreLimits.MaxLockPermits"/>. Callers that pass different numbers never hold the lock together.
    /// </param>
    /// <param name="waits">Whether to join the wait queue if the lock is held.</param>
    /// <param name="value">A value that describes the holder; at most <see cref="StoreLimits.MaxLockValueBytes"/>.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Operation Lock(LockToken request, TimeSpan timeToLive, int permits = 1, bool waits = false, ReadOnlyMemory<byte> value = default)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(request.Fence, Revision.None, nameof(request));
        ArgumentOutOfRangeException.ThrowIfLessThan(timeToLive, StoreLimits.MinLockTimeToLive);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeToLive, StoreLimits.MaxLockTimeToLive);
        ArgumentOutOfRangeException.ThrowIfLessThan(permits, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(permits, StoreLimits.MaxLockPermits);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value.Length, StoreLimits.MaxLockValueBytes, nameof(value));
        return new Operation(OperationKind.Lock, request.Name.IsDefault ? default : request.Key)
        {
            Value = value,
            Expiry = Expiry.After(timeToLive),
            Flags = (uint)permits | (waits ? WaitsFlag : 0),
        };
    }

    /// <summary>Creates a lock operation from the fields of a message or log entry.</summary>
    /// <param name="request">The key of a <see cref="LockToken"/> without a fence.</param>
    /// <param name="value">The value that the holder supplied to describe itself.</param>
    /// <param name="expiry">The time to live.</param>
    /// <param name="flags">The permits and the wait flag, encoded as in <see cref="Flags"/>.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Operation Lock(StoreKey request, ReadOnlyMemory<byte> value, Expiry expiry, uint flags) =>
        Lock(
            LockToken.OfKey(request),
            TimeSpan.FromMilliseconds(expiry.Kind == ExpiryKind.After ? expiry.Milliseconds : 0),
            (int)(flags & ~WaitsFlag),
            (flags & WaitsFlag) != 0,
            value);
}
