using System.CommandLine;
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
        Description = "The value as UTF-8 text, - to read standard input, or @PATH to read an existing file. If omitted, it is read from a pipe.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _file = NewOption.Text("--file", "PATH", "Read the value from this file.", "-f");

    public ValueSource(Command command) => command.AddAll(_value, _file);

    /// <summary>Reads the value.</summary>
    /// <exception cref="UsageException">The value is given twice, is missing, or is larger than any store accepts.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (text, path) = (arguments.GetValue(_value), arguments.GetValue(_file));
        if (text is ['@', .. { Length: > 0 } named] && path is null && File.Exists(named))
        {
            session.Notify($"ostore: The value is read from {named}.");
            (text, path) = (null, named);
        }

        return (text, path) switch
        {
            (not null, not null) => throw new UsageException("The value is given twice, after the key and in --file. Give only one."),
            (null, not null) => await ReadFileAsync(path),
            (InputFile.Standard, null) => await ReadFileAsync(InputFile.Standard),
            (not null, null) => Encoding.UTF8.GetBytes(text),

            // Jobs without a terminal often have an empty standard input, which counts as a missing value. To read an empty value from it, pass -.
            _ when session.Host.IsInputRedirected && await ReadFileAsync(InputFile.Standard) is { IsEmpty: false } piped => piped,
            _ => throw new UsageException("The value is missing. Give it after the key, pass - to read standard input, or use --file PATH."),
        };

        Task<ReadOnlyMemory<byte>> ReadFileAsync(string file) => InputFile.ReadAsync(session, file, StoreLimits.MaxValueBytes, "value", cancellationToken);
    }
}
