using System.CommandLine;
using System.Text.Json;

namespace OrleansStore.Cli.Records;

/// <summary>The option <c>--after</c>: a position that the caller has already seen and that the read must reflect.</summary>
internal sealed class PositionOption
{
    private readonly Option<string?> _option = new("--after")
    {
        Description = "See at least what another answer has shown, whichever datacenter reads: its \"position\" in JSON, or its header OrleansStore-Position.",
        HelpName = "TOKEN",
    };

    public PositionOption(Command command) => command.Options.Add(_option);

    /// <summary>Whether the option is given.</summary>
    public bool IsGiven(ParseResult arguments) => arguments.GetValue(_option) is not null;

    /// <summary>Returns the position, which is empty if the option is not given.</summary>
    /// <exception cref="UsageException">The text is not a position token.</exception>
    public StorePosition Read(ParseResult arguments) =>
        arguments.GetValue(_option) is not { } text ? new StorePosition()
        : StorePosition.TryParse(text, out var position) ? position
        : throw new UsageException("--after is no position, or a part of it is missing.");

    /// <summary>Writes the position as a token for <c>--after</c>.</summary>
    public static void Write(Utf8JsonWriter json, StorePosition seen)
    {
        if (seen.ToString() is { Length: > 0 } token)
        {
            json.WriteString("position"u8, token);
        }
    }
}
