using System.Text.RegularExpressions;

namespace OrleansStore.Architecture.Tests;

/// <summary>No type of the product is longer than <see cref="MaxLines"/>, summed over its partial files.</summary>
/// <remarks>A file counts in full for each top-level type that it declares.</remarks>
internal static partial class TypeSizeRule
{
    public const int MaxLines = 1000;

    /// <summary>The types that still have to be split. Remove a type when it fits, and do not add any.</summary>
    public static readonly string[] Oversized =
    [
        "OrleansStore.Datacenters.Identity.StoreFormation",
    ];

    /// <summary>Reports the types that are too long, and the exceptions that are no longer needed.</summary>
    public static IEnumerable<string> Check(IEnumerable<RepositoryFile> files, IReadOnlyCollection<string> exceptions)
    {
        var tooLong = files
            .Where(file => file.IsIn("src", "client", "silo") && file.Name.EndsWith(".cs", StringComparison.Ordinal))
            .SelectMany(TypesOf)
            .GroupBy(part => part.Type, part => part.Lines, StringComparer.Ordinal)
            .Where(type => type.Sum() > MaxLines)
            .ToDictionary(type => type.Key, type => type.Sum(), StringComparer.Ordinal);
        return tooLong.Keys.Except(exceptions).Select(type => $"{type} has {tooLong[type]} lines, more than {MaxLines}")
            .Concat(exceptions.Except(tooLong.Keys).Select(type => $"{type} may have more than {MaxLines} lines and does not"));
    }

    private static IEnumerable<(string Type, int Lines)> TypesOf(RepositoryFile file)
    {
        var code = CodeText.Of(file.Text).Code;
        var space = Namespace().Match(code).Groups[1].Value;
        var lines = file.Text.AsSpan().TrimEnd('\n').Count('\n') + 1;
        return TopLevelType().Matches(code).Select(match => ($"{space}.{match.Groups[1].Value}", lines)).Distinct();
    }

    [GeneratedRegex(@"^namespace ([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(@"^(?:[a-z]+ )*(?:class|struct|interface|record) ([A-Z]\w*)", RegexOptions.Multiline)]
    private static partial Regex TopLevelType();
}
