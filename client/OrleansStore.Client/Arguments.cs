using System.Runtime.CompilerServices;

namespace OrleansStore.Client;

/// <summary>Argument checks that return the argument.</summary>
internal static class Arguments
{
    public static T NotNull<T>(T value, [CallerArgumentExpression(nameof(value))] string? name = null)
        where T : class => value ?? throw new ArgumentNullException(name);

    public static StoreKey Key(StoreKey key) =>
        key.IsDefault ? throw new ArgumentException("The key is default(StoreKey). Pass a key of at least one byte.", nameof(key)) : key;

    public static RequestId Id(RequestId requestId) => requestId.Form is RequestIdForm.None
        ? throw new ArgumentException("The request id is empty. Pass the id of the write, from its outcome or from RequestId.ForKey.", nameof(requestId))
        : requestId;
}
