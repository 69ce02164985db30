using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Writes values as JSON, and reads them without regard to the case of property names.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
internal sealed class JsonValueSerializer<T> : IValueSerializer<T>
{
    private readonly JsonTypeInfo<T> _writing;
    private readonly Lazy<JsonTypeInfo<T>> _reading;

    public JsonValueSerializer(JsonTypeInfo<T> typeInfo)
    {
        ArgumentNullException.ThrowIfNull(typeInfo);
        _writing = typeInfo;
        _reading = new Lazy<JsonTypeInfo<T>>(() => IgnoreCase(typeInfo));
    }

    public string ContentType => "application/json";

    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static JsonValueSerializer<T> ByReflection(JsonSerializerOptions? options)
    {
        options ??= JsonSerializerOptions.Default;
        options.MakeReadOnly(populateMissingResolver: true);
        return new JsonValueSerializer<T>((JsonTypeInfo<T>)options.GetTypeInfo(typeof(T)));
    }

    public void Serialize(T value, IBufferWriter<byte> destination)
    {
        using var writer = new Utf8JsonWriter(destination);
        JsonSerializer.Serialize(writer, value, _writing);
    }

    public T Deserialize(ReadOnlySpan<byte> bytes)
    {
        try
        {
            // The JSON text null is a value if T allows it and the caller has put it.
            return JsonSerializer.Deserialize(bytes, _reading.Value)!;
        }
        catch (JsonException e)
        {
            throw new FormatException($"The value is not valid JSON for the type {typeof(T).Name}.", e);
        }
    }

    private static JsonTypeInfo<T> IgnoreCase(JsonTypeInfo<T> typeInfo)
    {
        // A type with its own converter, such as JsonObject, has no property names to match.
        var options = typeInfo.Options;
        if (options.PropertyNameCaseInsensitive || typeInfo.Kind == JsonTypeInfoKind.None)
        {
            return typeInfo;
        }

        // A contract that the caller has built or changed by hand would be lost if it were resolved again.
        if (!options.IsReadOnly || !options.TryGetTypeInfo(typeof(T), out var resolved) || resolved != typeInfo)
        {
            return typeInfo;
        }

        try
        {
            var insensitive = new JsonSerializerOptions(options) { PropertyNameCaseInsensitive = true };
            insensitive.MakeReadOnly();
            return (JsonTypeInfo<T>)insensitive.GetTypeInfo(typeof(T));
        }
        catch (InvalidOperationException)
        {
            // The type has properties whose names differ only in case, so only exact names can tell them apart.
            return typeInfo;
        }
    }
}
