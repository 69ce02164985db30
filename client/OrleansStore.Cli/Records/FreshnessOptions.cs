using System.CommandLine;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Records;

/// <summary>The options that let the nearest datacenter serve a read.</summary>
internal static class FreshnessOptions
{
    /// <summary>Creates <c>--max-stale</c>, the staleness bound of a read.</summary>
    public static Option<TimeSpan?> CreateMaxStale() => DurationOption.CreateOptional(
        "--max-stale",
        "Read from the nearest datacenter if its data is at most this old, such as 500ms or 5s. Otherwise read from the leader.",
        TimeSpan.FromMilliseconds(1),
        StoreLimits.MaxStaleness);

    /// <summary>Creates <c>--after</c>, a position that the caller has already seen and that the read must reflect.</summary>
    public static Option<StorePosition?> CreateAfter() => NewOption.Parsed<StorePosition>(
        "--after",
        "TOKEN",
        "Read data at least as new as an earlier result. Pass the \"position\" of its JSON output, or its OrleansStore-Position header.",
        "a complete position token",
        static text => StorePosition.TryParse(text, out var position) ? position : null);

    /// <summary>Returns the position as a token for <c>--after</c>, or null if it is empty.</summary>
    public static string? TokenOf(StorePosition seen) => seen.ToString() is { Length: > 0 } token ? token : null;
}
