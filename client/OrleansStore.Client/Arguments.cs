using System.Runtime.CompilerServices;

namespace OrleansStore.Client;

/// <summary>Argument checks that return the argument.</summary>
internal static class Arguments
{
    public static T NotNull<T>(T value, [CallerArgumentExpression(nameof(value))] string? name = null)
        where T : class => value ?? throw new ArgumentNullException(name);

    public static T InRange<T>(T value, T min, T max, [CallerArgumentExpression(nameof(value))] string? name = null)
        where T : IComparable<T>
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(value, min, name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value, max, name);
        return value;
    }

    /// <summary>Checks that a time is null, or between 1 ms and a maximum.</summary>
    public static TimeSpan? Duration(TimeSpan? value, TimeSpan max, string name) =>
        value is { } time ? InRange(time, TimeSpan.FromMilliseconds(1), max, name) : null;

    public static StoreKey Key(StoreKey key) =>
        key.IsDefault ? throw new ArgumentException("The key is default(StoreKey). Pass a key of at least one byte.", nameof(key)) : key;

    public static RequestId Id(RequestId requestId) => requestId.Form is RequestIdForm.None
        ? throw new ArgumentException("The request id is empty. Pass the id of the write, from its outcome or from RequestId.ForKey.", nameof(requestId))
        : requestId;
}
