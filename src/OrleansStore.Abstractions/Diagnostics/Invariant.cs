using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace OrleansStore.Diagnostics;

/// <summary>Assertions that stay enabled in production. A failed assertion is a bug in the store, and it stops the replica.</summary>
public static class Invariant
{
    /// <summary>Throws when <paramref name="condition"/> is false; formats nothing when it is true.</summary>
    /// <param name="condition">The condition that must hold.</param>
    /// <param name="message">A message with the values that explain the failure.</param>
    /// <param name="expression">The text of the condition; the compiler fills it in.</param>
    /// <exception cref="InvariantViolationException"><paramref name="condition"/> is false.</exception>
    public static void Check(
        [DoesNotReturnIf(false)] bool condition,
        [InterpolatedStringHandlerArgument(nameof(condition))] InvariantMessage message,
        [CallerArgumentExpression(nameof(condition))] string? expression = null)
    {
        if (!condition)
        {
            Throw(expression, message.ToString());
        }
    }

    /// <summary>Throws when <paramref name="condition"/> is false.</summary>
    /// <param name="condition">The condition that must hold.</param>
    /// <param name="message">Why it must hold.</param>
    /// <param name="expression">The text of the condition; the compiler fills it in.</param>
    /// <exception cref="InvariantViolationException"><paramref name="condition"/> is false.</exception>
    public static void Check(
        [DoesNotReturnIf(false)] bool condition,
        string message,
        [CallerArgumentExpression(nameof(condition))] string? expression = null)
    {
        if (!condition)
        {
            Throw(expression, message);
        }
    }

    /// <summary>Throws because unreachable code was reached.</summary>
    /// <param name="message">A description of the unexpected state.</param>
    /// <exception cref="InvariantViolationException">Always.</exception>
    [DoesNotReturn]
    public static void Fail(string message) => Throw("unreachable", message);

    [DoesNotReturn]
    private static void Throw(string? expression, string message) => throw new InvariantViolationException($"{expression}: {message}");
}
