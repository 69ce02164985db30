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
        var contracts = JsonContracts.Of(typeInfo);
        _writing = (JsonTypeInfo<T>?)contracts?.ForWriting(typeof(T)) ?? typeInfo;
        _reading = new Lazy<JsonTypeInfo<T>>(() => (JsonTypeInfo<T>?)contracts?.ForReading(typeof(T)) ?? typeInfo);
    }

    public string ContentType => "application/json";

    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static JsonValueSerializer<T> ByReflection(JsonSerializerOptions? options)
    {
        options ??= DefaultJson.Options;
        options.MakeReadOnly(populateMissingResolver: true);
        return new JsonValueSerializer<T>((JsonTypeInfo<T>)options.GetTypeInfo(typeof(T)));
    }

    public void Serialize(T value, IBufferWriter<byte> destination) => destination.Write(JsonSerializer.SerializeToUtf8Bytes(value, _writing));

    public T Deserialize(ReadOnlySpan<byte> bytes)
    {
        try
        {
            // The JSON text null is a value if T allows it and the caller has put it.
            return JsonSerializer.Deserialize(bytes is [0xEF, 0xBB, 0xBF, .. var afterByteOrderMark] ? afterByteOrderMark : bytes, _reading.Value)!;
        }
        catch (JsonException e)
        {
            throw new FormatException($"The value is not valid JSON for the type {typeof(T).Name}. {e.Message}", e);
        }
    }
}
