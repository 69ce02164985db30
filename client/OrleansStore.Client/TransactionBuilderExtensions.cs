using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Typed;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>The calls of <see cref="TransactionBuilder"/> with keys as UTF-8 text, and with typed values.</summary>
public static class TransactionBuilderExtensions
{
    /// <inheritdoc cref="TransactionBuilder.WhenUnchanged"/>
    public static TransactionBuilder WhenUnchanged(this TransactionBuilder builder, string key, StoreItem? item) =>
        NotNull(builder).WhenUnchanged(StoreKey.FromText(key), item);

    /// <inheritdoc cref="TransactionBuilder.WhenUnchanged"/>
    public static TransactionBuilder WhenUnchanged<T>(this TransactionBuilder builder, string key, StoreItem<T>? item) =>
        builder.WhenUnchanged(StoreKey.FromText(key), item);

    /// <inheritdoc cref="TransactionBuilder.WhenUnchanged"/>
    public static TransactionBuilder WhenUnchanged<T>(this TransactionBuilder builder, StoreKey key, StoreItem<T>? item) =>
        NotNull(builder).When(item is null ? Guard.NotExists(key) : Guard.RevisionIn(key, item.Revision));

    /// <inheritdoc cref="TransactionBuilder.Get"/>
    public static TransactionBuilder Get(this TransactionBuilder builder, string key) => NotNull(builder).Get(StoreKey.FromText(key));

    /// <inheritdoc cref="TransactionBuilder.Increment"/>
    public static TransactionBuilder Increment(this TransactionBuilder builder, string key, long by = 1, long min = long.MinValue, long max = long.MaxValue) =>
        NotNull(builder).Increment(StoreKey.FromText(key), by, min, max);

    /// <inheritdoc cref="TransactionBuilder.Delete"/>
    public static TransactionBuilder Delete(this TransactionBuilder builder, string key) => NotNull(builder).Delete(StoreKey.FromText(key));

    /// <inheritdoc cref="TransactionBuilder.Put(StoreKey, ReadOnlyMemory{byte}, string?)"/>
    public static TransactionBuilder Put(this TransactionBuilder builder, string key, ReadOnlyMemory<byte> value, string? contentType = null) =>
        NotNull(builder).Put(StoreKey.FromText(key), value, contentType);

    /// <inheritdoc cref="TransactionBuilder.Put(StoreKey, ReadOnlyMemory{byte}, TimeSpan, string?)"/>
    public static TransactionBuilder Put(
        this TransactionBuilder builder, string key, ReadOnlyMemory<byte> value, TimeSpan timeToLive, string? contentType = null) =>
        NotNull(builder).Put(StoreKey.FromText(key), value, timeToLive, contentType);

    /// <inheritdoc cref="TransactionBuilder.Put(StoreKey, string, string?)"/>
    public static TransactionBuilder Put(this TransactionBuilder builder, string key, string value, string? contentType = TextKeyExtensions.TextContentType) =>
        NotNull(builder).Put(StoreKey.FromText(key), value, contentType);

    /// <inheritdoc cref="TransactionBuilder.Put(StoreKey, ReadOnlyMemory{byte}, TimeSpan, string?)"/>
    public static TransactionBuilder Put(this TransactionBuilder builder, string key, string value, TimeSpan timeToLive) =>
        builder.Put(StoreKey.FromText(key), value, timeToLive);

    /// <inheritdoc cref="TransactionBuilder.Put(StoreKey, ReadOnlyMemory{byte}, TimeSpan, string?)"/>
    public static TransactionBuilder Put(this TransactionBuilder builder, StoreKey key, string value, TimeSpan timeToLive) =>
        NotNull(builder).Put(key, Encoding.UTF8.GetBytes(value), timeToLive, TextKeyExtensions.TextContentType);

    /// <summary>Adds a put of a typed value.</summary>
    /// <typeparam name="T">The type of the value.</typeparam>
    /// <param name="builder">The builder.</param>
    /// <param name="key">The key; no other operation may have it.</param>
    /// <param name="value">The value. It is serialized at once.</param>
    /// <param name="serializer">Serializes the value.</param>
    /// <param name="timeToLive">As <see cref="WriteOptions.TimeToLive"/>.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static TransactionBuilder Put<T>(this TransactionBuilder builder, StoreKey key, T value, IValueSerializer<T> serializer, TimeSpan? timeToLive = null)
    {
        var expiry = timeToLive is { } time ? Expiry.After(time) : Expiry.Never;
        return NotNull(builder).Then(Operation.Put(key, NotNull(serializer).ToBytes(value), serializer.ContentType, expiry));
    }

    /// <inheritdoc cref="Put{T}(TransactionBuilder, StoreKey, T, IValueSerializer{T}, TimeSpan?)"/>
    public static TransactionBuilder Put<T>(this TransactionBuilder builder, StoreKey key, T value, JsonTypeInfo<T> typeInfo, TimeSpan? timeToLive = null) =>
        builder.Put(key, value, new JsonValueSerializer<T>(typeInfo), timeToLive);

    /// <summary>Adds a put of a value as JSON, written by reflection.</summary>
    /// <inheritdoc cref="Put{T}(TransactionBuilder, StoreKey, T, IValueSerializer{T}, TimeSpan?)"/>
    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static TransactionBuilder PutJson<T>(
        this TransactionBuilder builder, StoreKey key, T value, JsonSerializerOptions? options = null, TimeSpan? timeToLive = null) =>
        builder.Put(key, value, JsonValueSerializer<T>.ByReflection(options, NotNull(builder).Store), timeToLive);

    /// <inheritdoc cref="Put{T}(TransactionBuilder, StoreKey, T, IValueSerializer{T}, TimeSpan?)"/>
    public static TransactionBuilder Put<T>(
        this TransactionBuilder builder, string key, T value, IValueSerializer<T> serializer, TimeSpan? timeToLive = null) =>
        builder.Put(StoreKey.FromText(key), value, serializer, timeToLive);

    /// <inheritdoc cref="Put{T}(TransactionBuilder, StoreKey, T, IValueSerializer{T}, TimeSpan?)"/>
    public static TransactionBuilder Put<T>(this TransactionBuilder builder, string key, T value, JsonTypeInfo<T> typeInfo, TimeSpan? timeToLive = null) =>
        builder.Put(key, value, new JsonValueSerializer<T>(typeInfo), timeToLive);

    /// <summary>Adds a put of a value as JSON, written by reflection.</summary>
    /// <inheritdoc cref="Put{T}(TransactionBuilder, StoreKey, T, IValueSerializer{T}, TimeSpan?)"/>
    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static TransactionBuilder PutJson<T>(
        this TransactionBuilder builder, string key, T value, JsonSerializerOptions? options = null, TimeSpan? timeToLive = null) =>
        builder.Put(key, value, JsonValueSerializer<T>.ByReflection(options, NotNull(builder).Store), timeToLive);

    /// <inheritdoc cref="TransactionBuilder.CommitAsync"/>
    public static ValueTask<WriteOutcome> CommitAsync(this TransactionBuilder builder, CancellationToken cancellationToken) =>
        NotNull(builder).CommitAsync(options: null, cancellationToken);
}
