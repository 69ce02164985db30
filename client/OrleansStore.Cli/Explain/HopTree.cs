using System.Globalization;
using OrleansStore.Cli.Rendering;

namespace OrleansStore.Cli.Explain;

/// <summary>Draws hops as a tree.</summary>
internal static class HopTree
{
    public static IEnumerable<string> Lines(IReadOnlyList<Hop> hops) => hops
        .Select((hop, i) => string.Create(
            CultureInfo.InvariantCulture, $"{hop.StartMs,9:0.00} {hop.DurationMs,9:0.00}  {Branches(hops, i)}{TerminalText.Plain($"{hop.Name} {hop.Detail}")}"))
        .Select(static line => line.TrimEnd())
        .Prepend($"{"start ms",9} {"took ms",9}  hop");

    private static string Branches(IReadOnlyList<Hop> hops, int index) => string.Concat(Enumerable.Range(1, hops[index].Depth).Select(depth =>
    {
        var continues = hops.Skip(index + 1).FirstOrDefault(later => later.Depth <= depth)?.Depth == depth;
        return depth == hops[index].Depth ? (continues ? "├─ " : "└─ ") : (continues ? "│  " : "   ");
    }));
}
