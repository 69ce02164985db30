namespace OrleansStore;

/// <summary>The expiry that a put sets for its record. The default value is <see cref="Never"/>.</summary>
/// <remarks>A time to live stays relative until the write is applied, so that a retry has the same content as the first attempt.</remarks>
public readonly record struct Expiry
{
    private readonly ExpiryKind _kind;

    private Expiry(ExpiryKind kind, long milliseconds)
    {
        _kind = kind;
        Milliseconds = milliseconds;
    }

    /// <summary>The put sets no expiry. The record stays until it is deleted, unless its keyspace has a default time to live.</summary>
    public static readonly Expiry Never;

    /// <summary>The record stays until it is deleted, even if its keyspace has a default time to live.</summary>
    /// <remarks>It equals <c>At(WallTime.Max)</c>, which every release accepts. Reads report no expiry for such a record.</remarks>
    public static readonly Expiry Permanent = At(WallTime.Max);

    /// <summary>Whether this is <see cref="Permanent"/>.</summary>
    public bool IsPermanent => this == Permanent;

    /// <summary>Determines the meaning of <see cref="Milliseconds"/>.</summary>
    public ExpiryKind Kind => _kind == default ? ExpiryKind.Never : _kind;

    /// <summary>The time to live, or the Unix time of the expiry; 0 for <see cref="Never"/>.</summary>
    public long Milliseconds { get; }

    /// <summary>The record expires this long after the write is applied.</summary>
    /// <param name="timeToLive">
    /// In [1 ms, <see cref="StoreLimits.MaxTimeToLive"/>], cut to whole milliseconds; or <see cref="Timeout.InfiniteTimeSpan"/> for <see cref="Permanent"/>.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeToLive"/> is out of range.</exception>
    public static Expiry After(TimeSpan timeToLive)
    {
        if (timeToLive == Timeout.InfiniteTimeSpan)
        {
            return Permanent;
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(timeToLive, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeToLive, StoreLimits.MaxTimeToLive);
        return new Expiry(ExpiryKind.After, timeToLive.Ticks / TimeSpan.TicksPerMillisecond);
    }

    /// <summary>The record expires at this time. If the time has already passed, the record expires with the bucket's next command.</summary>
    /// <param name="time">After <see cref="WallTime.Zero"/> and storable.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="time"/> is out of range.</exception>
    public static Expiry At(WallTime time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(time, WallTime.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, WallTime.Max);
        return new Expiry(ExpiryKind.At, time.UnixMilliseconds);
    }

    /// <summary>Returns the expiry time of a record that is put at <paramref name="appliedTime"/>, or null if the record does not expire.</summary>
    public WallTime? EndsAt(WallTime appliedTime) => Kind switch
    {
        ExpiryKind.After => appliedTime + TimeSpan.FromMilliseconds(Milliseconds),
        ExpiryKind.At => new WallTime(Milliseconds),
        _ => null,
    };
}
