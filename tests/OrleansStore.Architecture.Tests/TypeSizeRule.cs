using System.Text.RegularExpressions;

namespace OrleansStore.Architecture.Tests;

/// <summary>No type of the product is longer than <see cref="MaxLines"/>, summed over its partial files.</summary>
/// <remarks>A file counts in full for each top-level type that it declares.</remarks>
internal static partial class TypeSizeRule
{
    public const int MaxLines = 1000;

    /// <summary>Reports the types that are too long.</summary>
    public static IEnumerable<string> Check(IEnumerable<RepositoryFile> files) => files
        .Where(file => file.IsIn("src", "client", "silo") && file.Name.EndsWith(".cs", StringComparison.Ordinal))
        .SelectMany(TypesOf)
        .GroupBy(part => part.Type, part => part.Lines, StringComparer.Ordinal)
        .Where(type => type.Sum() > MaxLines)
        .Select(type => $"{type.Key} has {type.Sum()} lines, more than {MaxLines}");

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
