using System.Globalization;

namespace OrleansStore;

/// <summary>A session of one client or router with one bucket: 48 bits of creation time, 80 random bits.</summary>
/// <remarks>
/// <para>The creation time lets a bucket recognize a session that it has evicted, so that it does not mistake a late attempt for a new request. A session is
/// created for a bucket shortly before its first request, never in advance.</para>
/// <para>Layout of the number: Unix milliseconds in bits 80 to 127, randomness in bits 0 to 79.</para>
/// </remarks>
/// <param name="Value">The packed number; 0 is not a session.</param>
public readonly record struct SessionId(UInt128 Value) : IComparable<SessionId>
{
    private const int RandomBits = 80;

    /// <summary>When the session was created, by the clock of its creator.</summary>
    public WallTime Created => new((long)(ulong)(Value >> RandomBits));

    /// <summary>Packs a session id.</summary>
    /// <param name="created">The creator's wall-clock time; after <see cref="WallTime.Zero"/> and storable.</param>
    /// <param name="randomHigh">16 random bits.</param>
    /// <param name="randomLow">64 random bits.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="created"/> is out of range.</exception>
    public static SessionId Create(WallTime created, ushort randomHigh, ulong randomLow)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(created, WallTime.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(created, WallTime.Max);
        var high = ((ulong)created.UnixMilliseconds << 16) | randomHigh;
        return new SessionId(new UInt128(high, randomLow));
    }

    /// <summary>Compares by <see cref="Value"/>.</summary>
    public static bool operator <(SessionId left, SessionId right) => left.Value < right.Value;

    /// <summary>Compares by <see cref="Value"/>.</summary>
    public static bool operator >(SessionId left, SessionId right) => left.Value > right.Value;

    /// <summary>Compares by <see cref="Value"/>.</summary>
    public static bool operator <=(SessionId left, SessionId right) => left.Value <= right.Value;

    /// <summary>Compares by <see cref="Value"/>.</summary>
    public static bool operator >=(SessionId left, SessionId right) => left.Value >= right.Value;

    /// <inheritdoc/>
    public int CompareTo(SessionId other) => Value.CompareTo(other.Value);

    /// <summary>32 lower-case hexadecimal digits.</summary>
    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture);
}
