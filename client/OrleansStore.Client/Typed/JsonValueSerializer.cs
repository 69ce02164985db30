using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Typed;

/// <summary>The serializer of records, transactions, documents and jobs. It gives the failures of a <see cref="JsonCodec"/> their documented types.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
/// <param name="typeInfo">The caller's contract.</param>
internal sealed class JsonValueSerializer<T>(JsonTypeInfo<T> typeInfo) : IValueSerializer<T>
{
    private const string Remedy =
        "Mark a member that is no state with [JsonIgnore]. An abstract type needs [JsonDerivedType], and a class needs a parameterless constructor, or a "
        + "[JsonConstructor] whose parameters are named as its members.";

    private readonly JsonTypeInfo<T> _typeInfo = Arguments.NotNull(typeInfo);

    public string ContentType => "application/json";

    /// <summary>False to behave as in a trimmed program.</summary>
    public bool MayReflect { get; init; } = true;

    public JsonCodec Codec => field ??= MayReflect ? JsonCodec.Of(_typeInfo) : new(_typeInfo, mayReflect: false);

    public JsonTypeInfo<T> Contract => Storing(0, static (self, _) => (JsonTypeInfo<T>)self.Codec.Writing);

    [RequiresUnreferencedCode(JsonReflection.Warning)]
    [RequiresDynamicCode(JsonReflection.Warning)]
    public static JsonValueSerializer<T> ByReflection(JsonSerializerOptions? options, IStore? store = null)
    {
        options ??= ClientSettings.Of(store).Json ?? JsonSerializerOptions.Default;
        options.MakeReadOnly(populateMissingResolver: true);
        return new(options.GetTypeInfo<T>());
    }

    public byte[] Serialize(T value) => Storing(value, static (self, value) => self.Codec.Write(value));

    public void Serialize(T value, IBufferWriter<byte> destination) => destination.Write(Serialize(value));

    public void SerializeUpdate(T value, ReadOnlySpan<byte> stored, IBufferWriter<byte> destination)
    {
        var update = (Stored: Utf8Text.WithoutMark(stored).ToArray(), Read: Deserialize(stored), Json: Serialize(value));
        destination.Write(Storing(update, static (self, update) => self.Codec.Merge(update.Stored, update.Read, update.Json)).Span);
    }

    public T Deserialize(ReadOnlySpan<byte> bytes)
    {
        try
        {
            // The JSON text null is a value if T allows it and the caller has put it.
            return (T)Codec.Read(Utf8Text.WithoutMark(bytes))!;
        }
        catch (JsonException e)
        {
            throw new FormatException($"The value is not valid JSON for the type {typeof(T).Name}. {e.Message}", e);
        }
        catch (Exception e) when (Explain(e) is { } reason)
        {
            throw new NotSupportedException($"The value cannot be read whole as a {typeof(T).Name}. {reason}", e);
        }
    }

    /// <summary>Returns null for an exception of the application's own code.</summary>
    private static string? Explain(Exception error) => error is RefusalException ? error.Message
        : error is JsonException or NotSupportedException || (error is InvalidOperationException && error.Source == "System.Text.Json")
            ? $"{error.Message} {Remedy}"
            : null;

    private TResult Storing<TState, TResult>(TState state, Func<JsonValueSerializer<T>, TState, TResult> step)
    {
        try
        {
            return step(this, state);
        }
        catch (Exception e) when (Explain(e) is { } reason)
        {
            throw new NotSupportedException($"This {typeof(T).Name} cannot be stored whole, so nothing was written. {reason}", e);
        }
    }
}
