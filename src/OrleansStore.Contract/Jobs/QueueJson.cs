using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace OrleansStore.Contract.Jobs;

/// <summary>Reads and writes the bodies and records of queues, whose values can be nested more deeply than other bodies.</summary>
internal static partial class QueueJson
{
    /// <summary>The deepest nesting of a request or a record.</summary>
    public const int MaxBodyDepth = 128;

    public static readonly JsonSerializerOptions Options = new(ContractJson.Options) { MaxDepth = MaxBodyDepth + 4 };

    private static readonly JsonSerializerOptions RecordOptions = new(ContractJson.Options) { MaxDepth = MaxBodyDepth };

    public static byte[] Write(object body) => JsonSerializer.SerializeToUtf8Bytes(body, Options.GetTypeInfo(body.GetType()));

    /// <exception cref="JsonException">The text is not such an answer.</exception>
    public static T Read<T>(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, Options.GetTypeInfo<T>()) ?? throw new JsonException("The body is null.");

    /// <summary>Replaces each part of a character with U+FFFD. A program leaves one if it cuts a message after a number of bytes or UTF-16 units.</summary>
    public static byte[] ReplaceCutCharacters(ReadOnlySpan<byte> json) => Encoding.UTF8.GetBytes(
        Escapes().Replace(Encoding.UTF8.GetString(json), static escape => escape.Groups["half"].Success ? "\uFFFD" : escape.Value));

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

    // An escaped backslash, a surrogate pair, or half of one.
    [GeneratedRegex(@"\\\\|\\u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|(?<half>\\u[dD][89a-fA-F][0-9a-fA-F]{2})")]
    private static partial Regex Escapes();
}
