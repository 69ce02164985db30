using System.Text.RegularExpressions;

namespace OrleansStore.Architecture.Tests;

/// <summary>The folders of the product do not import each other, directly or through other folders. A folder is a namespace.</summary>
/// <remarks>The rule reads <c>using</c> directives. It does not see a type that is named in full, or one from an enclosing namespace.</remarks>
internal static partial class ImportCycleRule
{
    /// <summary>The imports that the rule ignores, because removing them would move a released public type.</summary>
    /// <remarks><c>PrepareCommand</c> holds a <c>TransactionPart</c>, which uses <c>TransactionCodec</c>.</remarks>
    private static readonly (string From, string To)[] Released = [("OrleansStore.Buckets.Parts", "OrleansStore.Buckets.Commands")];

    /// <summary>Reports the shortest cycle through each folder once, with one file for each step.</summary>
    public static IEnumerable<string> Check(IEnumerable<RepositoryFile> files)
    {
        var imports = files
            .Where(file => file.IsIn("src", "client", "silo") && file.Name.EndsWith(".cs", StringComparison.Ordinal))
            .SelectMany(ImportsOf)
            .Where(import => !Released.Contains((import.From, import.To)))
            .ToLookup(import => import.From, StringComparer.Ordinal);
        return imports
            .Select(folder => FindCycle(folder.Key, imports))
            .OfType<Import[]>()
            .DistinctBy(cycle => string.Join(' ', cycle.Select(import => import.From).Order(StringComparer.Ordinal)))
            .Select(cycle => string.Join(", ", cycle.Select(import => $"{import.From} imports {import.To} in {import.File}")));
    }

    private static IEnumerable<Import> ImportsOf(RepositoryFile file)
    {
        var code = CodeText.Of(file.Text).Code;
        var from = Namespace().Match(code).Groups[1].Value;
        return Using().Matches(code).Select(match => new Import(from, match.Groups[1].Value, file.Name)).Where(import => import.To != from);
    }

    private static Import[]? FindCycle(string start, ILookup<string, Import> imports)
    {
        var paths = new Queue<Import[]>(imports[start].Select(import => new[] { import }));
        var visited = new HashSet<string>(StringComparer.Ordinal);
        while (paths.TryDequeue(out var path))
        {
            var end = path[^1].To;
            if (end == start)
            {
                return path;
            }

            if (visited.Add(end))
            {
                foreach (var import in imports[end])
                {
                    paths.Enqueue([.. path, import]);
                }
            }
        }

        return null;
    }

    [GeneratedRegex(@"^namespace ([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(@"^using (OrleansStore[\w.]*);", RegexOptions.Multiline)]
    private static partial Regex Using();

    private sealed record Import(string From, string To, string File);
}
