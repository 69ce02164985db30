using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace OrleansStore.Cli.Options;

/// <summary>Creates options for durations such as <c>500ms</c>, <c>2.5s</c>, <c>10m</c> or <c>1h</c>. A bare number means seconds.</summary>
internal static class DurationOption
{
    /// <summary>Creates an option.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="description">The help text.</param>
    /// <param name="byDefault">The default value.</param>
    /// <param name="min">The shortest value accepted.</param>
    /// <param name="max">The longest value accepted.</param>
    public static DefaultedOption<TimeSpan> Create(string name, string description, TimeSpan byDefault, TimeSpan min, TimeSpan max) =>
        new(name, "TIME", description, byDefault, Show(byDefault), Parser(name, min, max));

    /// <summary>Creates an option without a default.</summary>
    public static Option<TimeSpan?> CreateOptional(string name, string description, TimeSpan min, TimeSpan max) =>
        new(name) { Description = description, HelpName = "TIME", CustomParser = Parser(name, min, max) };

    /// <summary>Creates the option <c>--ttl</c> for the time to live of a record.</summary>
    public static Option<TimeSpan?> CreateTimeToLive(string description) => NewOption.Parsed<TimeSpan?>(
        "--ttl",
        "TIME",
        description,
        "a time of at least 1ms, such as 500ms, 30s, 10m, 24h or 7d, or never",
        static text => TryParseTimeToLive(text, out var value) ? value : null);

    /// <summary>Reads a length of time that is not negative.</summary>
    public static bool TryParse(string text, out TimeSpan value)
    {
        var parsed = Durations.Parse(text is [.., not (>= 'a' and <= 'z')] ? text + "s" : text, TimeSpan.MaxValue, NumberStyles.AllowDecimalPoint);
        value = parsed.GetValueOrDefault();
        return parsed is not null;
    }

    /// <summary>Reads the time to live of a record: at least 1 ms, or <c>never</c>, which becomes <see cref="Timeout.InfiniteTimeSpan"/>.</summary>
    public static bool TryParseTimeToLive(string text, out TimeSpan value)
    {
        value = Timeout.InfiniteTimeSpan;
        return text == "never" || (TryParse(text, out value) && value >= TimeSpan.FromMilliseconds(1) && value <= StoreLimits.MaxTimeToLive);
    }

    /// <summary>Formats a duration in minutes if it is a whole number of them, and otherwise in seconds or milliseconds.</summary>
    public static string Show(TimeSpan time) => time.TotalMinutes >= 1 && time.TotalMinutes % 1 == 0
        ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalMinutes}m")
        : time.TotalSeconds >= 1
            ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###}s")
            : string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.###}ms");

    private static Func<ArgumentResult, TimeSpan?> Parser(string name, TimeSpan min, TimeSpan max) => NewOption.Parser<TimeSpan?>(
        name,
        $"a time{(max == TimeSpan.MaxValue ? "" : $" from {Show(min)} to {Show(max)}")}, such as 500ms, 2.5s or 1m",
        text => TryParse(text, out var value) && value >= min && value <= max ? value : null);
}
