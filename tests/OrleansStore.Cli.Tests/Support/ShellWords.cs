using System.Text.RegularExpressions;

namespace OrleansStore.Cli.Tests.Support;

/// <summary>Splits the command line of an example as a shell does, for words that are quoted as a whole or not at all.</summary>
internal static class ShellWords
{
    public static IEnumerable<string> Of(string line) =>
        Regex.Matches(line, """'(?<word>[^']*)'|"(?<word>[^"]*)"|(?<word>\S+)""").Select(static match => match.Groups["word"].Value);
}
