using System.Runtime.CompilerServices;

namespace OrleansStore.Diagnostics;

/// <summary>Collects validation errors, so that a caller sees all of them at once.</summary>
internal static class Validation
{
    /// <summary>Adds <paramref name="error"/> unless <paramref name="condition"/> holds. The message is formatted only if it is added.</summary>
    public static void Require(this ICollection<string> errors, bool condition, [InterpolatedStringHandlerArgument(nameof(condition))] InvariantMessage error)
    {
        if (!condition)
        {
            errors.Add(error.ToString());
        }
    }

    /// <summary>Throws an <see cref="ArgumentException"/> that lists the errors, if there are any.</summary>
    public static void ThrowIfAny(this ICollection<string> errors)
    {
        if (errors.Count > 0)
        {
            throw new ArgumentException(string.Join("; ", errors) + ".");
        }
    }
}
