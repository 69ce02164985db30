using System.Globalization;

namespace OrleansStore;

/// <summary>A point in wall-clock time, for display and expiry. Safety never depends on it: leases compare <see cref="MonotonicTime"/>.</summary>
/// <remarks>In replicated state it only ever enters as data: the leader stamps commands, and replicas compare stamps.</remarks>
/// <param name="UnixMilliseconds">Milliseconds since 1970-01-01T00:00:00Z; in [0, <see cref="MaxUnixMilliseconds"/>] wherever it is stored or sent.</param>
public readonly record struct WallTime(long UnixMilliseconds) : IComparable<WallTime>
{
    /// <summary>The last millisecond of the year 9999.</summary>
    public const long MaxUnixMilliseconds = 253_402_300_799_999;

    private static readonly string[] Formats =
    [
        "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz",

        // RFC 3339, section 5.6, allows a space between the date and the time.
        "yyyy-MM-dd' 'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd' 'HH:mm:ss.FFFFFFFzzz",
    ];

    /// <summary>1970-01-01T00:00:00Z.</summary>
    public static readonly WallTime Zero;

    /// <summary>The latest time that can be stored.</summary>
    public static readonly WallTime Max = new(MaxUnixMilliseconds);

    /// <summary>Whether the value can be stored and sent.</summary>
    public bool IsStorable => UnixMilliseconds is >= 0 and <= MaxUnixMilliseconds;

    /// <summary>The time <paramref name="duration"/> later, cut to whole milliseconds and to [<see cref="Zero"/>, <see cref="Max"/>].</summary>
    /// <remarks><paramref name="time"/> must be storable, so that the sum fits.</remarks>
    public static WallTime operator +(WallTime time, TimeSpan duration) =>
        new(Math.Clamp(checked(time.UnixMilliseconds + (duration.Ticks / TimeSpan.TicksPerMillisecond)), 0, MaxUnixMilliseconds));

    /// <summary>The time that passed from <paramref name="earlier"/> to <paramref name="later"/>; negative if the order is reversed.</summary>
    public static TimeSpan operator -(WallTime later, WallTime earlier) =>
        new(checked((later.UnixMilliseconds - earlier.UnixMilliseconds) * TimeSpan.TicksPerMillisecond));

    /// <summary>Whether <paramref name="left"/> is earlier.</summary>
    public static bool operator <(WallTime left, WallTime right) => left.UnixMilliseconds < right.UnixMilliseconds;

    /// <summary>Whether <paramref name="left"/> is later.</summary>
    public static bool operator >(WallTime left, WallTime right) => left.UnixMilliseconds > right.UnixMilliseconds;

    /// <summary>Whether <paramref name="left"/> is not later.</summary>
    public static bool operator <=(WallTime left, WallTime right) => left.UnixMilliseconds <= right.UnixMilliseconds;

    /// <summary>Whether <paramref name="left"/> is not earlier.</summary>
    public static bool operator >=(WallTime left, WallTime right) => left.UnixMilliseconds >= right.UnixMilliseconds;

    /// <summary>Reads a time as RFC 3339 writes it, with its offset or <c>Z</c>; cut to milliseconds.</summary>
    /// <returns>False if the text is not such a time, or if the time is before 1970.</returns>
    public static bool TryParse(string text, out WallTime time)
    {
        // RFC 3339 allows the letters t and z, and any number of decimals. The formats take seven.
        var usual = text?.ToUpperInvariant() ?? string.Empty;
        if (usual.IndexOf('.', StringComparison.Ordinal) is >= 0 and var point
            && usual.AsSpan(point + 1).IndexOfAnyExceptInRange('0', '9') is > 7 and var digits)
        {
            usual = usual.Remove(point + 8, digits - 7);
        }

        var isTime = DateTimeOffset.TryParseExact(usual, Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var parsed)
            && parsed >= DateTimeOffset.UnixEpoch;
        time = isTime ? new WallTime(parsed.ToUnixTimeMilliseconds()) : Zero;
        return isTime;
    }

    /// <inheritdoc/>
    public int CompareTo(WallTime other) => UnixMilliseconds.CompareTo(other.UnixMilliseconds);

    /// <summary>Returns the time in UTC as ISO 8601 with milliseconds, or the raw number if the time is not storable.</summary>
    public override string ToString() => IsStorable
        ? DateTimeOffset.FromUnixTimeMilliseconds(UnixMilliseconds).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)
        : UnixMilliseconds.ToString(CultureInfo.InvariantCulture);
}
