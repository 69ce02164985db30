using System.Runtime.CompilerServices;

namespace OrleansStore.Client;

/// <summary>Argument checks for expression-bodied members.</summary>
internal static class Arguments
{
    public static T NotNull<T>(T value, [CallerArgumentExpression(nameof(value))] string? name = null)
        where T : class => value ?? throw new ArgumentNullException(name);
}
