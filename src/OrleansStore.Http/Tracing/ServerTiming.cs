using System.Globalization;
using System.Text;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Http.Tracing;

/// <summary>Writes the steps of a request as a <c>Server-Timing</c> header, parents before their children.</summary>
/// <remarks>The parameters <c>start</c> and <c>depth</c> extend the W3C format, whose readers ignore unknown parameters.</remarks>
internal static class ServerTiming
{
    /// <summary>The longest header. By default, nginx fails a response whose headers exceed 4 KiB in all.</summary>
    public const int MaxLength = 2048;

    private const string Truncated = ", truncated";

    /// <param name="root">The first step.</param>
    /// <param name="now">The time since the request began, which ends the steps that still run.</param>
    public static string Format(TimedHop root, TimeSpan now)
    {
        var header = new StringBuilder();
        foreach (var metric in Metrics(root, depth: 0, now))
        {
            if (header.Length + ", ".Length + metric.Length > MaxLength - Truncated.Length)
            {
                return header.Append(Truncated).ToString();
            }

            header.Append(header.Length == 0 ? "" : ", ").Append(metric);
        }

        return header.ToString();
    }

    private static IEnumerable<string> Metrics(TimedHop hop, int depth, TimeSpan now)
    {
        var (start, duration) = (hop.Start.TotalMilliseconds, (hop.Duration ?? now - hop.Start).TotalMilliseconds);
        var detail = string.Concat(hop.Detail.Select(static each => each is < ' ' or > '~' or '"' or '\\' or ',' or ';' ? '?' : each));
        var metric = string.Create(CultureInfo.InvariantCulture, $"{hop.Name};dur={duration:0.###};start={start:0.###};depth={depth}");
        return hop.Children.SelectMany(child => Metrics(child, depth + 1, now)).Prepend(detail.Length == 0 ? metric : $"{metric};desc=\"{detail}\"");
    }
}
