using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace OrleansStore.Contract;

/// <summary>A JSON body is invalid.</summary>
/// <param name="message">Describes the mistake. It contains no keys or values.</param>
/// <param name="pointer">The location of the mistake, as a JSON pointer (RFC 6901). It is empty for the whole body.</param>
[SuppressMessage("Design", "CA1032:Implement standard exception constructors", Justification = "It is internal, and always needs a message.")]
internal sealed class MalformedJsonException(string message, string pointer = "") : JsonException(message)
{
    /// <summary>The error that a server reports.</summary>
    public ErrorCode Code { get; init; } = ErrorCode.BadRequest;

    /// <summary>The location of the mistake, as a JSON pointer.</summary>
    public string Pointer => pointer;

    /// <summary>Returns the same mistake with another location.</summary>
    public MalformedJsonException At(string location) => new(Message, location) { Code = Code };
}
