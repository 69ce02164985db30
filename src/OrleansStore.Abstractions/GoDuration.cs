using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansStore;

/// <summary>Durations as Go writes them: numbers with units, such as <c>1m30s</c> or <c>1.5h</c>.</summary>
internal static partial class GoDuration
{
    private const int MaxLength = 64;

    /// <summary>Returns null unless the text is a duration that is not negative. Only <c>0</c> needs no unit.</summary>
    public static TimeSpan? Parse(string text)
    {
        if (text == "0")
        {
            return TimeSpan.Zero;
        }

        if (text.Length > MaxLength || Pattern().Match(text) is not { Success: true } match)
        {
            return null;
        }

        var parts = match.Groups["number"].Captures.Zip(
            match.Groups["unit"].Captures,
            static (number, unit) => double.Parse(number.ValueSpan, CultureInfo.InvariantCulture) * NanosecondsOf(unit.Value));
        var nanoseconds = Math.Round(parts.Sum());
        return nanoseconds < long.MaxValue ? TimeSpan.FromTicks((long)Math.Ceiling(nanoseconds / TimeSpan.NanosecondsPerTick)) : null;
    }

    /// <summary>Writes a duration in whole seconds if that is exact, and else in milliseconds.</summary>
    public static string Format(TimeSpan duration) => duration.Ticks % TimeSpan.TicksPerSecond == 0
        ? string.Create(CultureInfo.InvariantCulture, $"{duration.Ticks / TimeSpan.TicksPerSecond}s")
        : string.Create(CultureInfo.InvariantCulture, $"{(decimal)duration.Ticks / TimeSpan.TicksPerMillisecond}ms");

    private static long NanosecondsOf(string unit) => unit switch
    {
        "h" => 3_600_000_000_000,
        "m" => 60_000_000_000,
        "s" => 1_000_000_000,
        "ms" => 1_000_000,
        "ns" => 1,
        _ => 1_000,
    };

    [GeneratedRegex(@"^\+?(?:(?<number>[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?<unit>ns|us|µs|μs|ms|s|m|h))+\z")]
    private static partial Regex Pattern();
}
