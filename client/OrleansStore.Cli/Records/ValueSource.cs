using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary>The source of a value: an argument, standard input or a file.</summary>
internal sealed class ValueSource
{
    private readonly Argument<string?> _value = new("value")
    {
        Description = "The value as UTF-8 text, - to read standard input, or @PATH to read a file. After --, it is always text. Default: a pipe.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _file = NewOption.Text("--file", "PATH", "Read the value from this file.", "-f");

    public ValueSource(Command? command = null) => command?.AddAll(All);

    public Symbol[] All => [_value, _file];

    /// <summary>Reads the value.</summary>
    /// <exception cref="UsageException">The value is given twice, is missing, or is larger than any store accepts.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public Task<ReadOnlyMemory<byte>> ReadAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken) =>
        ReadAsync(session, arguments, file => InputFile.ReadAsync(session, file, StoreLimits.MaxValueBytes, "value", cancellationToken));

    /// <summary>Reads a value that is text, and converts a file to UTF-8.</summary>
    /// <inheritdoc cref="ReadAsync(CliSession, ParseResult, CancellationToken)"/>
    public Task<ReadOnlyMemory<byte>> ReadTextAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken) =>
        ReadAsync(session, arguments, file => InputFile.ReadTextAsync(session, file, StoreLimits.MaxValueBytes, "value", cancellationToken));

    private async Task<ReadOnlyMemory<byte>> ReadAsync(CliSession session, ParseResult arguments, Func<string, Task<ReadOnlyMemory<byte>>> readFile)
    {
        var (text, path) = (arguments.GetValue(_value), arguments.GetValue(_file));
        var isText = IsAfterDoubleDash(arguments);
        return (text, path) switch
        {
            (not null, not null) => throw new UsageException("The value is given twice, after the key and in --file. Give only one."),
            (null, not null) => await readFile(path),
            (InputFile.Standard, null) when !isText => await readFile(InputFile.Standard),
            (['@', _, ..], null) when !isText => File.Exists(text[1..])
                ? await readFile(text[1..])
                : throw new UsageException($"There is no file '{text[1..]}'. To store a text that begins with @, put -- before the key."),
            (not null, null) => Encoding.UTF8.GetBytes(text),

            // Jobs without a terminal often have an empty standard input, which counts as a missing value. To read an empty value from it, pass -.
            _ when session.Host.IsInputRedirected && await readFile(InputFile.Standard) is { IsEmpty: false } piped => piped,
            _ => throw new UsageException("The value is missing. Give it after the key, pass - to read standard input, or use --file PATH."),
        };
    }

    // The value is the last argument, so it follows -- if anything does.
    private static bool IsAfterDoubleDash(ParseResult arguments) => arguments.Tokens.SkipLast(1).Any(static token => token.Type == TokenType.DoubleDash);
}
