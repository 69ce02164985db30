using System.Buffers.Text;
using System.CommandLine;
using System.Security.Cryptography;

namespace OrleansStore.Cli.Records;

/// <summary>The option <c>--idempotency-key</c>. Every write gets an id, so that the tool can report it if the user stops waiting.</summary>
internal sealed class WriteIdOption
{
    private const int RandomBytes = 16;

    private readonly Option<string?> _key = new("--idempotency-key")
    {
        Description = "The write's own id, 1 to 64 printable ASCII characters: run again with the same id, the write happens once and gets its first answer. Else a random one.",
        HelpName = "ID",
    };

    public WriteIdOption(Command command) => command.Options.Add(_key);

    /// <summary>Whether an id is given.</summary>
    public bool IsGiven(ParseResult arguments) => arguments.GetValue(_key) is not null;

    /// <summary>Returns the id that was given, or a new one.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="time">The clock for the creation time of a new id.</param>
    public WriteId Read(ParseResult arguments, TimeProvider time) => arguments.GetValue(_key) is { } given
        ? new WriteId(given, null)
        : new WriteId("ostore-" + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(RandomBytes)), time.GetUtcNow());
}
