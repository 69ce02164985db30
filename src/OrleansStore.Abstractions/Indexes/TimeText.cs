using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansStore.Indexes;

/// <summary>Reads times and durations as ticks of 100 ns. The parsers of .NET may change between the versions that two replicas run.</summary>
internal static partial class TimeText
{
    private const int FractionDigits = 7;

    /// <summary>Reads a date, or a time of ISO 8601 or RFC 3339. One without an offset counts as UTC. Returns null for any other text.</summary>
    public static long? ParseInstant(string text)
    {
        if (Instant().Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var (year, month, day) = (NumberOf(parts[1]), NumberOf(parts[2]), NumberOf(parts[3]));
        var offset = (parts[8].Value == "-" ? -1 : 1) * ((NumberOf(parts[9]) * 60L) + NumberOf(parts[10])) * TimeSpan.TicksPerMinute;
        return year > 0 && month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(year, month)
            ? new DateTime(year, month, day, 0, 0, 0, DateTimeKind.Utc).Ticks + TicksOf(parts, first: 4) - offset
            : null;
    }

    /// <summary>Reads a duration or a time of day in the form <c>[-][d.]hh:mm[:ss[.fffffff]]</c>. Returns null for any other text.</summary>
    public static long? ParseDuration(string text) => Duration().Match(text) is { Success: true, Groups: var parts }
        && ((Int128)NumberOf(parts[2]) * TimeSpan.TicksPerDay + TicksOf(parts, first: 3)) * (parts[1].Length == 0 ? 1 : -1) is var ticks
        && ticks >= long.MinValue && ticks <= long.MaxValue
            ? (long)ticks
            : null;

    /// <summary>Reads whole numbers with units from days to milliseconds, such as <c>30s</c> or <c>1h30m</c>. Returns null for any other text.</summary>
    public static long? ParseUnits(string text)
    {
        if (text.Length == 0 || Units().Match(text) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        ReadOnlySpan<long> units =
            [TimeSpan.TicksPerDay, TimeSpan.TicksPerHour, TimeSpan.TicksPerMinute, TimeSpan.TicksPerSecond, TimeSpan.TicksPerMillisecond];
        Int128 ticks = 0;
        for (var i = 0; i < units.Length; i++)
        {
            ticks += parts[i + 1].Success ? (Int128)long.Parse(parts[i + 1].ValueSpan, CultureInfo.InvariantCulture) * units[i] : 0;
        }

        return ticks <= long.MaxValue ? (long)ticks : null;
    }

    private static long TicksOf(GroupCollection parts, int first) =>
        (((((NumberOf(parts[first]) * 60L) + NumberOf(parts[first + 1])) * 60) + NumberOf(parts[first + 2])) * TimeSpan.TicksPerSecond)
        + int.Parse(parts[first + 3].Value.PadRight(FractionDigits, '0').AsSpan(0, FractionDigits), CultureInfo.InvariantCulture);

    private static int NumberOf(Group part) => part.Success ? int.Parse(part.ValueSpan, CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex(@"\A([0-9]{4})-([0-9]{2})-([0-9]{2})(?:[Tt ]([01][0-9]|2[0-3]):([0-5][0-9])(?::([0-5][0-9])(?:\.([0-9]{1,16}))?)?"
        + @"(?:[Zz]|([-+])([01][0-9]|2[0-3])(?::?([0-5][0-9]))?)?)?\z")]
    private static partial Regex Instant();

    [GeneratedRegex(@"\A(-?)(?:([0-9]{1,8})\.)?([01]?[0-9]|2[0-3]):([0-5]?[0-9])(?::([0-5]?[0-9])(?:\.([0-9]{1,7}))?)?\z")]
    private static partial Regex Duration();

    [GeneratedRegex(@"\A(?:([0-9]{1,15})d)?(?:([0-9]{1,15})h)?(?:([0-9]{1,15})m)?(?:([0-9]{1,15})s)?(?:([0-9]{1,15})ms)?\z")]
    private static partial Regex Units();
}
