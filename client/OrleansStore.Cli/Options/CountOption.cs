using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace OrleansStore.Cli.Options;

/// <summary>Creates options whose values are integers in a range.</summary>
internal static class CountOption
{
    public static DefaultedOption<int> Create(string name, string description, int byDefault, int min, int max) =>
        new(name, "COUNT", description, byDefault, $"{byDefault}", Parser(name, min, max));

    /// <summary>Creates an option without a default.</summary>
    public static Option<int?> CreateOptional(string name, string description, int min, int max) =>
        new(name) { Description = description, HelpName = "COUNT", CustomParser = Parser(name, min, max) };

    private static Func<ArgumentResult, int?> Parser(string name, int min, int max) => NewOption.Parser<int?>(
        name,
        $"a whole number from {min} to {max}",
        text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) && value >= min && value <= max ? value : null);
}
