using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Typed;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>Typed values in transactions, near caches and single records. They are serialized as in <see cref="IStore{T}"/>.</summary>
public static class TypedViewExtensions
{
    /// <summary>Returns a view of the round with values of one type.</summary>
    public static StoreTransaction<T> As<T>(this StoreTransaction transaction, IValueSerializer<T> serializer) =>
        new(NotNull(transaction), NotNull(serializer));

    /// <summary>Returns a view of the round with values read as JSON, with type information from a source-generated context.</summary>
    public static StoreTransaction<T> As<T>(this StoreTransaction transaction, JsonTypeInfo<T> typeInfo) =>
        transaction.As(new JsonValueSerializer<T>(typeInfo));

    /// <summary>Returns a view of the round with values read as JSON, by reflection.</summary>
    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static StoreTransaction<T> AsJson<T>(this StoreTransaction transaction, JsonSerializerOptions? options = null) =>
        transaction.As(JsonValueSerializer<T>.ByReflection(options, NotNull(transaction).Store));

    /// <summary>Puts a value as JSON when the round has ended, by reflection.</summary>
    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static void PutJson<T>(
        this StoreTransaction transaction, StoreKey key, T value, JsonSerializerOptions? options = null, TimeSpan? timeToLive = null) =>
        transaction.AsJson<T>(options).Put(key, value, timeToLive);

    /// <summary>Puts a value as JSON when the round has ended, by reflection.</summary>
    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static void PutJson<T>(
        this StoreTransaction transaction, string key, T value, JsonSerializerOptions? options = null, TimeSpan? timeToLive = null) =>
        transaction.AsJson<T>(options).Put(key, value, timeToLive);

    /// <summary>Returns a view of the cache with values of one type.</summary>
    public static NearCache<T> As<T>(this NearCache cache, IValueSerializer<T> serializer) => new(NotNull(cache), NotNull(serializer));

    /// <summary>Returns a view of the cache with values read as JSON, with type information from a source-generated context.</summary>
    public static NearCache<T> As<T>(this NearCache cache, JsonTypeInfo<T> typeInfo) =>
        cache.As(new JsonValueSerializer<T>(typeInfo));

    /// <summary>Returns a view of the cache with values read as JSON, by reflection.</summary>
    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static NearCache<T> AsJson<T>(this NearCache cache, JsonSerializerOptions? options = null) =>
        cache.As(JsonValueSerializer<T>.ByReflection(options, NotNull(cache).Store));

    /// <summary>Returns the record with its value of one type.</summary>
    public static StoreItem<T> As<T>(this StoreItem item, IValueSerializer<T> serializer) => NotNull(serializer).Read(NotNull(item));

    /// <summary>Returns the record with its value read as JSON, with type information from a source-generated context.</summary>
    public static StoreItem<T> As<T>(this StoreItem item, JsonTypeInfo<T> typeInfo) =>
        item.As(new JsonValueSerializer<T>(typeInfo));

    /// <summary>Returns the record with its value read as JSON, by reflection. A record does not know the JSON options of its client.</summary>
    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static StoreItem<T> AsJson<T>(this StoreItem item, JsonSerializerOptions? options = null) =>
        item.As(JsonValueSerializer<T>.ByReflection(options));
}
