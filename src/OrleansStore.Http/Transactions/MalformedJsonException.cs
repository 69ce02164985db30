using System.Diagnostics.CodeAnalysis;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Transactions;

/// <summary>Thrown for an invalid JSON body. The handler that reads the body always catches it.</summary>
/// <param name="pointer">The location of the error, as a JSON pointer.</param>
/// <param name="message">The description of the error.</param>
[SuppressMessage("Design", "CA1032:Implement standard exception constructors", Justification = "Thrown and caught inside of the facade, always with a place.")]
internal sealed class MalformedJsonException(string pointer, string message) : Exception(message)
{
    /// <summary>The problem type of the response. The default is a plain 400.</summary>
    public ProblemType Type { get; init; } = ProblemTypes.BadRequest;

    /// <summary>The answer.</summary>
    public Problem ToProblem() => new(Type, Message) { Pointer = pointer };
}
