using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Typed;
using static OrleansStore.Client.Arguments;

namespace OrleansStore.Client;

/// <summary>The JSON format of typed records, for libraries that build on a store.</summary>
public static class JsonExtensions
{
    /// <summary>Returns the contract with which <c>AsJson</c> stores a type.</summary>
    /// <param name="store">The store.</param>
    /// <param name="options">The options; null for those of the client.</param>
    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static JsonTypeInfo<T> GetJsonTypeInfo<T>(this IStore store, JsonSerializerOptions? options = null) =>
        JsonValueSerializer<T>.ByReflection(options, NotNull(store)).Contract;

    /// <summary>Returns the serializer that typed records use for a contract.</summary>
    public static IValueSerializer<T> ToValueSerializer<T>(this JsonTypeInfo<T> typeInfo) => new JsonValueSerializer<T>(typeInfo);

    /// <summary>Returns an event of a watch with typed values.</summary>
    public static WatchEvent<T> As<T>(this WatchEvent received, IValueSerializer<T> serializer) => new(NotNull(received), NotNull(serializer));
}
