using System.Globalization;

namespace OrleansStore.Cli.Explain;

/// <summary>One step of an explained request.</summary>
/// <param name="Name">A word such as <c>forward</c>.</param>
/// <param name="Depth">The number of hops that contain this one.</param>
/// <param name="StartMs">The milliseconds from the beginning of the request.</param>
/// <param name="DurationMs">The milliseconds that it took, including its children.</param>
/// <param name="Detail">A description; may be empty.</param>
internal sealed record Hop(string Name, int Depth, double StartMs, double DurationMs, string Detail)
{
    private const int MaxDepth = 16;
    private const double MaxMilliseconds = TimeSpan.MillisecondsPerDay;

    /// <summary>Reads the store's metrics in a <c>Server-Timing</c> header. Those of proxies have no depth and are left out.</summary>
    public static IEnumerable<Hop> Parse(string header)
    {
        foreach (var metric in header.Split(',', StringSplitOptions.TrimEntries))
        {
            var parts = metric.Split(';', StringSplitOptions.TrimEntries);
            if (Number(parts, "depth=", MaxDepth) is { } depth && Number(parts, "start=", MaxMilliseconds) is { } start
                && Number(parts, "dur=", MaxMilliseconds) is { } duration)
            {
                yield return new Hop(parts[0], (int)depth, start, duration, Text(parts, "desc=")?.Trim('"') ?? "");
            }
            else if (metric == "truncated")
            {
                yield return new Hop(metric, Depth: 0, StartMs: 0, DurationMs: 0, "the server left out further hops");
            }
        }
    }

    private static string? Text(string[] parts, string prefix) =>
        Array.Find(parts, part => part.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];

    private static double? Number(string[] parts, string prefix, double max) =>
        double.TryParse(Text(parts, prefix), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) && number >= 0 && number <= max
            ? number
            : null;
}
