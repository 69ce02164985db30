using System.CommandLine;
using System.CommandLine.Parsing;

namespace OrleansStore.Cli.Options;

/// <summary>Detects misspelt options. Keys and values may begin with hyphens, so the parser would accept <c>put --if-absnet a</c> and write "a".</summary>
internal static class MisspeltOptions
{
    /// <exception cref="UsageException">A positional argument before <c>--</c> is nearly the name of an option.</exception>
    public static void Refuse(ParseResult arguments)
    {
        var positional = arguments.CommandResult.Children.OfType<ArgumentResult>().SelectMany(static result => result.Tokens)
            .ToHashSet<Token>(ReferenceEqualityComparer.Instance);
        var names = arguments.CommandResult.Command.AllOptions().Select(static option => option.Name);
        foreach (var token in arguments.Tokens.TakeWhile(static token => token.Type != TokenType.DoubleDash).Where(positional.Contains))
        {
            if (token.Value is ['-', '-', var first, ..] && char.IsAsciiLetter(first) && Spelling.FindClosest(token.Value.Split('=')[0], names) is { } meant)
            {
                throw new UsageException($"Unrecognized option '{token.Value}'. Did you mean {meant}? If it is a key or a value, write -- before it.");
            }
        }
    }
}
