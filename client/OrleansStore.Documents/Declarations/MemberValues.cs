using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Declarations;

/// <summary>Writes the values of one member as its contract does, including any converter.</summary>
internal sealed class MemberValues(JsonTypeInfo contract)
{
    private static readonly JsonElement Null = JsonElement.Parse("null");

    // A converter of a class can only show its output for a value that it has read.
    private static readonly string[] Inputs = ["1", "\"1\"", "true", "\"00000000-0000-0000-0000-000000000001\"", "{}", "[]"];

    private readonly Type _type = Nullable.GetUnderlyingType(contract.Type) ?? contract.Type;

    public bool IsEnum => _type.IsEnum;

    /// <summary>The default value of the member's type.</summary>
    public object? Zero => ZeroOf(contract.Type);

    /// <summary>Returns the kind of a type that has no converter of its own; null for enums and other types.</summary>
    public static ValueKind? KindOf(Type type) => Type.GetTypeCode(type) switch
    {
        _ when type.IsEnum => null,
        TypeCode.String or TypeCode.Char => ValueKind.Text,
        TypeCode.Boolean => ValueKind.Boolean,
        >= TypeCode.SByte and <= TypeCode.Decimal => ValueKind.Number,
        _ when type == typeof(Int128) || type == typeof(UInt128) || type == typeof(Half) => ValueKind.Number,
        _ when type == typeof(DateTime) || type == typeof(DateTimeOffset) || type == typeof(DateOnly) => ValueKind.Time,
        _ when type == typeof(TimeSpan) || type == typeof(TimeOnly) => ValueKind.Duration,
        _ => type == typeof(Guid) ? ValueKind.Guid : null,
    };

    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "A value type needs no constructor, and its contract keeps the type.")]
    public static object? ZeroOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;

    /// <summary>Runs code of the application with made-up input, which it may refuse with any exception. Returns false if it does.</summary>
    public static bool TryProbe<T>(Func<T> probe, out T? result)
    {
        try
        {
            result = probe();
            return true;
        }
        catch (Exception refusal) when (refusal is not OutOfMemoryException)
        {
            result = default;
            return false;
        }
    }

    /// <summary>Returns the kind of the JSON that the member has; null if that cannot be compared.</summary>
    public ValueKind? FindKind()
    {
        var outputs = Samples().Select(TryWrite).OfType<JsonElement>().Where(static json => json.ValueKind != JsonValueKind.Null).ToList();
        var natural = KindOf(_type);
        return natural is { } kind && outputs.TrueForAll(json => ValueCodec.TryEncode(json, kind, ignoresCase: false) is not null)
            ? kind
            : (outputs.Count == 0 ? JsonValueKind.String : outputs[0].ValueKind) switch
            {
                JsonValueKind.Number => ValueKind.Number,
                JsonValueKind.True or JsonValueKind.False => ValueKind.Boolean,
                JsonValueKind.String when natural is not (ValueKind.Number or ValueKind.Time or ValueKind.Duration) => ValueKind.Text,
                _ => null,
            };
    }

    /// <summary>Returns null if the converter refuses the value.</summary>
    public JsonElement? TryWrite(object? value) => value is null ? Null : TryProbe(() => Write(value), out var json) ? json : null;

    /// <summary>Returns the JSON of a value that is compared with the member; null if it is not of that kind.</summary>
    public JsonElement? TryWriteAs(object? value, ValueKind kind) => value switch
    {
        null => Null,
        _ when _type.IsInstanceOfType(value) => Write(value),
        _ when KindOf(value.GetType()) == kind => ToText(value),
        _ => (JsonElement?)null,
    } is { } json && ValueCodec.TryEncode(json, kind, ignoresCase: false) is not null ? json : null;

    public bool IsValue(object? value) => value is string || _type.IsInstanceOfType(value);

    private static JsonElement ToText(object value)
    {
        var format = value is DateTime or DateTimeOffset or DateOnly or TimeOnly ? "O" : null;
        var text = (value as IFormattable)?.ToString(format, CultureInfo.InvariantCulture) ?? value.ToString();
        return JsonElement.Parse(value is bool flag ? (flag ? "true" : "false") : $"\"{JsonEncodedText.Encode(text ?? "")}\"");
    }

    private JsonElement Write(object value) => JsonSerializer.SerializeToElement(value, contract);

    private IEnumerable<object?> Samples() => IsEnum
        ? Enum.GetValuesAsUnderlyingType(_type).Cast<object>().Append(0).Select(value => Enum.ToObject(_type, value))
        : Inputs.Select(input => TryProbe(() => JsonSerializer.Deserialize(input, contract), out var value) ? value : null).Prepend(ZeroOf(_type));
}
