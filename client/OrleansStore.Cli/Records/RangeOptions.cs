using System.CommandLine;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>The options that select the key range of a scan.</summary>
internal sealed class RangeOptions
{
    private readonly Option<string?> _prefix = NewOption.Text("--prefix", "KEY", "Only keys with this prefix, percent-encoded.", "-p");
    private readonly Option<string?> _start = NewOption.Text("--start", "KEY", "Start at this key (inclusive), percent-encoded.");
    private readonly Option<string?> _end = NewOption.Text("--end", "KEY", "Stop before this key (exclusive), percent-encoded.");
    private readonly Argument<string?>? _prefixArgument;

    /// <summary>Adds the options to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="takesPrefix">Whether the prefix may also be given as a positional argument.</param>
    public RangeOptions(Command command, bool takesPrefix = false)
    {
        if (takesPrefix)
        {
            _prefixArgument = new Argument<string?>("prefix") { Description = "The same as --prefix.", Arity = ArgumentArity.ZeroOrOne };
            _prefixArgument.Validators.Add(static result =>
            {
                // A misspelt option would otherwise be read as a prefix that matches no key.
                if (result.Tokens is [{ Value: ['-', ..] option }])
                {
                    result.AddError($"Unrecognized option '{option}'.");
                }
            });
            command.Arguments.Add(_prefixArgument);
        }

        command.AddAll(_prefix, _start, _end);
    }

    /// <exception cref="UsageException">A bound is malformed or too long.</exception>
    public ScanOptions Read(ParseResult arguments, bool isBase64) => new()
    {
        Prefix = Bound(ReadPrefix(arguments), _prefix.Name, StoreLimits.MaxKeyBytes, isBase64),
        Start = Bound(arguments.GetValue(_start), _start.Name, StoreLimits.MaxKeyBytes + 1, isBase64),
        End = Bound(arguments.GetValue(_end), _end.Name, StoreLimits.MaxKeyBytes + 1, isBase64),
    };

    /// <summary>Reads a bound.</summary>
    /// <exception cref="UsageException">The bound is malformed or too long.</exception>
    public static byte[] Bound(string? given, string name, int maxBytes, bool isBase64)
    {
        var text = given ?? "";
        var bytes = isBase64 ? KeyText.DecodeBase64(text) : KeyText.Decode(text);
        return bytes.Length <= maxBytes ? bytes : throw new UsageException($"{name} has {bytes.Length} bytes; at most {maxBytes} are allowed.");
    }

    private string? ReadPrefix(ParseResult arguments) =>
        (arguments.GetValue(_prefix), _prefixArgument is null ? null : arguments.GetValue(_prefixArgument)) switch
        {
            (not null, not null) => throw new UsageException("The prefix is given twice, after the command and in --prefix. Give only one."),
            var (option, argument) => option ?? argument,
        };
}
