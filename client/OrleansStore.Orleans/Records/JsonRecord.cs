using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Client;

namespace OrleansStore.Orleans.Records;

/// <summary>Writes and reads the JSON records of clustering, reminders and the directory. Unknown members are ignored.</summary>
internal static class JsonRecord
{
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new JsonStringEnumConverter() },
    };

    public static byte[] ToBytes<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Options);

    public static Operation Put<T>(StoreKey key, T value) => ProviderStore.Put(key, ToBytes(value), "application/json");

    public static T Read<T>(StoreItem item) => Read(item, static (T value) => value);

    /// <summary>Parses a record and converts it. A failure of either step is reported with the key.</summary>
    public static TResult Read<T, TResult>(StoreItem item, Func<T, TResult> convert)
    {
        try
        {
            return convert(JsonSerializer.Deserialize<T>(item.Value.Span, Options) ?? throw new JsonException("The value is null."));
        }
        catch (Exception error) when (error is JsonException or FormatException or ArgumentException or OverflowException)
        {
            throw ProviderFailure.Create(
                ErrorCode.UnsupportedFormat, $"Record {item.Key} is not in the format of the Orleans providers. Correct or delete it. {error.Message}");
        }
    }
}
