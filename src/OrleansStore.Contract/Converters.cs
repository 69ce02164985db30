using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Contract;

/// <summary>Converts a type that is a string in JSON.</summary>
/// <param name="parse">Parses the text, and throws <see cref="MalformedJsonException"/> if it is invalid.</param>
/// <param name="format">Formats a value.</param>
internal abstract class TextConverter<T>(Func<string, T> parse, Func<T, string> format) : JsonConverter<T>
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        parse(reader.GetString() ?? throw new MalformedJsonException("The value must be a string, not null."));

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(format(value));
}

/// <summary>A key, percent-encoded.</summary>
internal sealed class KeyConverter() : TextConverter<StoreKey>(ValueText.ParseKey, static key => PercentEncoding.Encode(key.Bytes.Span));

/// <summary>A duration such as <c>30s</c>.</summary>
internal sealed class DurationConverter() : TextConverter<TimeSpan>(ValueText.ParseDuration, ValueText.Format);

/// <summary>A time in the format of RFC 3339.</summary>
internal sealed class WallTimeConverter() : TextConverter<WallTime>(ValueText.ParseTime, static time => time.ToString());

/// <summary>A lease id, as 32 hexadecimal digits.</summary>
internal sealed class LeaseIdConverter() : TextConverter<LeaseId>(ValueText.ParseLease, static lease => lease.ToString());

/// <summary>A lock token, as opaque text.</summary>
internal sealed class LockTokenConverter() : TextConverter<LockToken>(
    static text => LockToken.TryParse(text, out var token) ? token : throw new MalformedJsonException(ValueText.InvalidLock), static token => token.ToString());

/// <summary>The outcome of one operation, such as <c>created</c>.</summary>
internal sealed class OperationOutcomeConverter() : TextConverter<OperationOutcome>(WireNames.ParseOutcome, WireNames.Of);

/// <summary>A size, as a number of bytes or as text such as <c>500MB</c>.</summary>
internal sealed class SizeConverter<T> : JsonConverter<T?>
    where T : struct, INumber<T>, IMinMaxValue<T>
{
    public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var max = long.CreateChecked(T.MaxValue);
        long bytes;
        var isSize = reader.TokenType == JsonTokenType.String ? ByteSize.TryParse(reader.GetString()!, out bytes) : reader.TryGetInt64(out bytes);
        return isSize && bytes <= max
            ? T.CreateChecked(bytes)
            : throw new MalformedJsonException($"The value must be a whole number or a size such as 500MB, of at most {max} bytes.");
    }

    public override void Write(Utf8JsonWriter writer, T? value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(long.CreateChecked(value.GetValueOrDefault()));
}

/// <summary>A revision, as a number.</summary>
internal sealed class RevisionConverter : JsonConverter<Revision>
{
    public override Revision Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetUInt64());

    public override void Write(Utf8JsonWriter writer, Revision value, JsonSerializerOptions options) => writer.WriteNumberValue(value.Value);
}
