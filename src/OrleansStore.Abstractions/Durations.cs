using System.Collections.Immutable;
using System.Globalization;

namespace OrleansStore;

/// <summary>Formats and parses durations as the HTTP API does: <c>500ms</c>, <c>30s</c>, <c>10m</c>, <c>24h</c>, <c>7d</c>.</summary>
public static class Durations
{
    /// <summary>The units, the shortest first.</summary>
    public static readonly ImmutableArray<(string Unit, TimeSpan Length)> Units =
    [
        ("ms", TimeSpan.FromMilliseconds(1)),
        ("s", TimeSpan.FromSeconds(1)),
        ("m", TimeSpan.FromMinutes(1)),
        ("h", TimeSpan.FromHours(1)),
        ("d", TimeSpan.FromDays(1)),
    ];

    /// <summary>Formats a duration in the largest unit that gives a whole number. Fractions of a millisecond are truncated.</summary>
    public static string Format(TimeSpan time)
    {
        var (unit, length) = Units.LastOrDefault(each => time.Ticks % each.Length.Ticks == 0, Units[0]);
        return string.Create(CultureInfo.InvariantCulture, $"{time.Ticks / length.Ticks}{unit}");
    }

    /// <summary>Parses a number and a unit. Returns null unless the text is a duration in [0, <paramref name="longest"/>].</summary>
    internal static TimeSpan? Parse(string text, TimeSpan longest, NumberStyles styles = NumberStyles.None)
    {
        foreach (var (unit, one) in Units)
        {
            if (text.EndsWith(unit, StringComparison.Ordinal)
                && decimal.TryParse(text.AsSpan(0, text.Length - unit.Length), styles, CultureInfo.InvariantCulture, out var number)
                && number <= (decimal)longest.Ticks / one.Ticks)
            {
                return TimeSpan.FromTicks((long)(number * one.Ticks));
            }
        }

        return null;
    }
}
