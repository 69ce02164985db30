using System.Text.Json;

namespace OrleansStore.Cli.Sessions;

/// <summary>Why a command failed.</summary>
/// <param name="Exit">Its exit code.</param>
/// <param name="Code">A stable name.</param>
/// <param name="Message">A description of the failure.</param>
/// <param name="Hint">Advice for the user, or null if the message is enough.</param>
internal sealed record Failure(ExitCode Exit, string Code, string Message, string? Hint = null)
{
    /// <summary>Returns the failure as one line of JSON, for <c>--output json</c>.</summary>
    public string ToJson() => JsonSerializer.Serialize(new { Code, Message, Hint }, JsonSerializerOptions.Web);
}
