using System.CommandLine;

namespace OrleansStore.Cli.Options;

/// <summary>Creates options for timestamps in RFC 3339 format.</summary>
internal static class TimeOption
{
    /// <summary>Creates an option without a default.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="description">The help text.</param>
    public static Option<DateTimeOffset?> Create(string name, string description) => NewOption.Parsed<DateTimeOffset?>(
        name,
        "WHEN",
        description,
        "a time after 1970, such as 2026-01-31T12:00:00Z or 2026-01-31T13:00:00+01:00",
        static text => WallTime.TryParse(text, out var time) ? DateTimeOffset.FromUnixTimeMilliseconds(time.UnixMilliseconds) : null);

    /// <summary>Formats a time as these options accept it: in UTC, truncated to milliseconds.</summary>
    public static string Show(DateTimeOffset time) => new WallTime(time.ToUnixTimeMilliseconds()).ToString();
}
