using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Typed;

namespace OrleansStore.Client;

/// <summary>Conveniences on any <see cref="IStore"/>.</summary>
public static class StoreExtensions
{
    /// <summary>Begins a mini-transaction on this store.</summary>
    public static TransactionBuilder Transact(this IStore store)
    {
        ArgumentNullException.ThrowIfNull(store);
        return new TransactionBuilder(store);
    }

    /// <summary>Starts a session. The nearest replica serves its reads, and they reflect all earlier writes and reads of the session.</summary>
    /// <param name="store">The store.</param>
    /// <param name="after">
    /// A position to continue from: the text of another session's <see cref="StoreSession.Position"/>, or the header <c>OrleansStore-Position</c>. Null starts
    /// an empty session.
    /// </param>
    /// <exception cref="ArgumentException"><paramref name="after"/> is not a valid position or is truncated.</exception>
    public static StoreSession StartSession(this IStore store, string? after = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        var position = new StorePosition();
        return string.IsNullOrEmpty(after) || StorePosition.TryParse(after, out position)
            ? new StoreSession(store, position)
            : throw new ArgumentException("The position is invalid or incomplete. Pass the whole text of StoreSession.Position.", nameof(after));
    }

    /// <summary>
    /// Adds to the number that a record holds as decimal text; a missing record counts as 0. <see cref="WriteOutcome.Applied.Number"/> is the sum.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="key">The key.</param>
    /// <param name="by">The amount to add.</param>
    /// <param name="min">The lowest sum allowed.</param>
    /// <param name="max">The highest sum allowed.</param>
    /// <param name="options">
    /// Request id and deadline; null for a new id and the default deadline. <see cref="WriteOptions.TimeToLive"/> applies if the increment creates the record.
    /// </param>
    /// <param name="cancellationToken">Stops waiting for the result. The write may still take effect.</param>
    /// <returns>
    /// As for <see cref="IStore.CommitAsync"/>. If the sum would be out of bounds, <see cref="WriteOutcome.PreconditionFailed"/> with
    /// <see cref="ErrorCode.OutOfRange"/>.
    /// </returns>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    /// <exception cref="StoreException">
    /// As for <see cref="IStore.CommitAsync"/>; <see cref="ErrorCode.NotANumber"/> if the record does not hold a number.
    /// </exception>
    public static ValueTask<WriteOutcome> IncrementAsync(
        this IStore store, StoreKey key, long by = 1, long min = long.MinValue, long max = long.MaxValue, WriteOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(store);
        var increment = Operation.Increment(key, by, min, max);
        return options?.TimeToLive is { } time
            ? store.CommitAsync(Transaction.Of(increment.WithInitialExpiry(Expiry.After(time))), options with { TimeToLive = null }, cancellationToken)
            : store.CommitAsync(Transaction.Of(increment), options, cancellationToken);
    }

    /// <inheritdoc cref="IncrementAsync(IStore, StoreKey, long, long, long, WriteOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> IncrementAsync(this IStore store, StoreKey key, CancellationToken cancellationToken) =>
        store.IncrementAsync(key, by: 1, options: null, cancellationToken: cancellationToken);

    /// <inheritdoc cref="IncrementAsync(IStore, StoreKey, long, long, long, WriteOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> IncrementAsync(this IStore store, StoreKey key, long by, CancellationToken cancellationToken) =>
        store.IncrementAsync(key, by, options: null, cancellationToken: cancellationToken);

    /// <summary>Puts a text value under a text key, both as UTF-8.</summary>
    /// <inheritdoc cref="IStore.PutAsync"/>
    public static ValueTask<WriteOutcome> PutTextAsync(
        this IStore store,
        string key,
        string value,
        WriteCondition condition = default,
        WriteOptions? options = null,
        CancellationToken cancellationToken = default) => store.PutAsync(key, value, condition, options, cancellationToken);

    /// <summary>Reads the text value of a text key, both as UTF-8.</summary>
    /// <inheritdoc cref="IStore.GetAsync"/>
    /// <returns>The value; null if the key has no record.</returns>
    public static async ValueTask<string?> GetTextAsync(
        this IStore store, string key, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(store);
        return (await store.GetAsync(StoreKey.FromText(key), options, cancellationToken).ConfigureAwait(false))?.GetText();
    }

    /// <inheritdoc cref="PutTextAsync(IStore, string, string, WriteCondition, WriteOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<WriteOutcome> PutTextAsync(this IStore store, string key, string value, CancellationToken cancellationToken) =>
        store.PutAsync(key, value, cancellationToken);

    /// <inheritdoc cref="GetTextAsync(IStore, string, ReadOptions?, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public static ValueTask<string?> GetTextAsync(this IStore store, string key, CancellationToken cancellationToken) =>
        store.GetTextAsync(key, options: null, cancellationToken);

    /// <summary>Returns a view of the store whose values are JSON. Property names are read without regard to case.</summary>
    /// <typeparam name="T">The type of the values.</typeparam>
    /// <param name="store">The store.</param>
    /// <param name="typeInfo">The type information from a source-generated context.</param>
    public static IStore<T> As<T>(this IStore store, JsonTypeInfo<T> typeInfo) => store.As(new JsonValueSerializer<T>(typeInfo));

    /// <summary>Returns a view of the store whose values are JSON, by reflection. Property names are read without regard to case.</summary>
    /// <remarks>Trimmed and ahead-of-time compiled programs use the overload with a <see cref="JsonTypeInfo{T}"/>.</remarks>
    /// <typeparam name="T">The type of the values.</typeparam>
    /// <param name="store">The store.</param>
    /// <param name="options">The serializer options; null for the defaults. Do not modify them afterwards.</param>
    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static IStore<T> AsJson<T>(this IStore store, JsonSerializerOptions? options = null) =>
        store.As(JsonValueSerializer<T>.ByReflection(options, store));

    /// <summary>Returns a view of the store whose values are of one type.</summary>
    /// <typeparam name="T">The type of the values.</typeparam>
    /// <param name="store">The store.</param>
    /// <param name="serializer">The serializer of the values.</param>
    public static IStore<T> As<T>(this IStore store, IValueSerializer<T> serializer)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(serializer);
        return new TypedStore<T>(store, serializer);
    }
}
