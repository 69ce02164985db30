using System.Text.Json;
using System.Text.Unicode;

namespace OrleansStore.Contract.Jobs;

/// <summary>Reads and writes the bodies and records of queues, whose values can be nested more deeply than other bodies.</summary>
internal static class QueueJson
{
    /// <summary>The deepest nesting of a request or a record.</summary>
    public const int MaxBodyDepth = 128;

    public static readonly JsonSerializerOptions Options = new(ContractJson.Options) { MaxDepth = MaxBodyDepth + 4 };

    private static readonly JsonSerializerOptions RecordOptions = new(ContractJson.Options) { MaxDepth = MaxBodyDepth };

    public static byte[] Write(object body) => JsonSerializer.SerializeToUtf8Bytes(body, Options.GetTypeInfo(body.GetType()));

    /// <exception cref="JsonException">The text is not such an answer.</exception>
    public static T Read<T>(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, Options.GetTypeInfo<T>()) ?? throw new JsonException("The body is null.");

    /// <summary>Reads a record that any program may have written. Returns null if it has another form.</summary>
    public static T? TryReadRecord<T>(ReadOnlySpan<byte> json)
        where T : class
    {
        try
        {
            return json.Length <= QueueLimits.MaxPageBytes && Utf8.IsValid(json)
                ? JsonSerializer.Deserialize(Utf8Text.WithoutMark(json), RecordOptions.GetTypeInfo<T>())
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
