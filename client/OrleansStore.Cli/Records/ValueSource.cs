using System.CommandLine;
using System.Text;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Records;

/// <summary>The source of a value: an argument, standard input or a file.</summary>
internal sealed class ValueSource
{
    private readonly Argument<string?> _value = new("value")
    {
        Description = "The value, as UTF-8; - for standard input, @PATH for a file that is there, byte by byte. Without one, what comes through a pipe.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _file = new("--file", "-f") { Description = "Take the value from this file, byte by byte.", HelpName = "PATH" };

    public ValueSource(Command command)
    {
        command.Arguments.Add(_value);
        command.Options.Add(_file);
    }

    /// <summary>Reads the value.</summary>
    /// <exception cref="UsageException">The value is given twice, is missing, or is larger than any store accepts.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        switch (arguments.GetValue(_value), arguments.GetValue(_file))
        {
            case (null, null):
                // Jobs without a terminal often have an empty standard input, which counts as a missing value. To read an empty value from it, pass -.
                var piped = session.Host.IsInputRedirected
                    ? await InputFile.ReadAsync(session, InputFile.Standard, StoreLimits.MaxValueBytes, "value", cancellationToken)
                    : default;
                return !piped.IsEmpty
                    ? piped
                    : throw new UsageException("The value is missing: give it after the key, as - for standard input, or as --file PATH.");
            case (not null, not null):
                throw new UsageException("The value is given twice, after the key and in --file; give only one.");
            case (InputFile.Standard, null):
                return await InputFile.ReadAsync(session, InputFile.Standard, StoreLimits.MaxValueBytes, "value", cancellationToken);
            case (null, { } path):
                return await InputFile.ReadAsync(session, path, StoreLimits.MaxValueBytes, "value", cancellationToken);
            case (['@', .. { Length: > 0 } path], null) when File.Exists(path):
                session.Tell($"ostore: The value is read from {path}.");
                return await InputFile.ReadAsync(session, path, StoreLimits.MaxValueBytes, "value", cancellationToken);
            case ({ } text, null):
                return Encoding.UTF8.GetBytes(text);
        }
    }
}
