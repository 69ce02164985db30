using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Typed;

/// <summary>Writes values as JSON, and reads them without regard to the case of property names.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
/// <param name="typeInfo">The contract.</param>
/// <param name="store">The store whose client logs the warnings; null if there is none.</param>
internal sealed class JsonValueSerializer<T>(JsonTypeInfo<T> typeInfo, IStore? store = null) : IValueSerializer<T>
{
    // The JSON from which each object was read, if the read may have dropped a member. A put of that object is an update too.
    private static readonly ConditionalWeakTable<object, byte[]> Origins = [];

    public string ContentType => "application/json";

    public JsonCodec Codec { get; init; } = JsonCodec.Of(typeInfo ?? throw new ArgumentNullException(nameof(typeInfo)));

    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static JsonValueSerializer<T> ByReflection(JsonSerializerOptions? options, IStore? store = null)
    {
        options ??= ClientSettings.Of(store).Json ?? DefaultJson.Options;
        options.MakeReadOnly(populateMissingResolver: true);
        return new((JsonTypeInfo<T>)options.GetTypeInfo(typeof(T)), store);
    }

    public void Serialize(T value, IBufferWriter<byte> destination) =>
        SerializeUpdate(value, !typeof(T).IsValueType && value is not null && Origins.TryGetValue(value, out var origin) ? origin : default, destination);

    public void SerializeUpdate(T value, ReadOnlySpan<byte> stored, IBufferWriter<byte> destination)
    {
        var json = Codec.WriteLeniently(value);
        destination.Write(stored.IsEmpty || !Codec.MayDrop ? json : Codec.KeepUnread(WithoutByteOrderMark(stored), json));
        SkippedMembers.Report(ClientSettings.Of(store).Logger);
    }

    public T Deserialize(ReadOnlySpan<byte> bytes)
    {
        try
        {
            // The JSON text null is a value if T allows it and the caller has put it.
            var value = Codec.Read(WithoutByteOrderMark(bytes));
            if (Codec.MayDrop && !typeof(T).IsValueType && value is not null)
            {
                Origins.AddOrUpdate(value, bytes.ToArray());
            }

            SkippedMembers.Report(ClientSettings.Of(store).Logger);
            return (T)value!;
        }
        catch (JsonException e)
        {
            throw new FormatException($"The value is not valid JSON for the type {typeof(T).Name}. {e.Message}", e);
        }
    }

    private static ReadOnlySpan<byte> WithoutByteOrderMark(ReadOnlySpan<byte> bytes) => bytes is [0xEF, 0xBB, 0xBF, .. var rest] ? rest : bytes;
}
