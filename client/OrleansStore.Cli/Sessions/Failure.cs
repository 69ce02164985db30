using System.Text.Json;
using OrleansStore.Cli.Rendering;

namespace OrleansStore.Cli.Sessions;

/// <summary>Why a command failed.</summary>
/// <param name="Exit">Its exit code.</param>
/// <param name="Code">A stable name.</param>
/// <param name="Message">A description of the failure.</param>
/// <param name="Hint">Advice for the user, or null if the message is enough.</param>
internal sealed record Failure(ExitCode Exit, string Code, string Message, string? Hint = null)
{
    /// <summary>Writes the failure to standard error, as text or as one line of JSON, and returns the exit code.</summary>
    public async Task<int> ReportAsync(CliHost host, bool asJson)
    {
        await host.Error.WriteLineAsync(asJson
            ? JsonSerializer.Serialize(new { Code, Message, Hint }, JsonSerializerOptions.Web)
            : TerminalText.PlainLines($"ostore: {Message}"));
        if (!asJson && Hint is not null)
        {
            await host.Error.WriteLineAsync(TerminalText.Plain(Hint));
        }

        return (int)Exit;
    }
}
