using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Reads times and durations as indexes do. Both are written as System.Text.Json writes them.</summary>
internal static class TimeConverters
{
    /// <summary>Adds the converters after the caller's own, which therefore take precedence.</summary>
    public static void AddTo(JsonSerializerOptions options)
    {
        options.Converters.Add(new InstantConverter());
        options.Converters.Add(new DurationConverter());
    }

    /// <summary>Lets a union with a time choose its case as it would without these converters, which count as readers of any JSON.</summary>
    /// <param name="type">A contract for reading.</param>
    /// <param name="plain">Options without the converters.</param>
    public static void KeepCases(JsonTypeInfo type, JsonSerializerOptions plain)
    {
        if (type is { Kind: JsonTypeInfoKind.Union, TypeClassifier: null, UnionDeconstructor: { } deconstruct }
            && type.UnionCases.Any(static each => each.CaseType == typeof(DateTimeOffset) || each.CaseType == typeof(TimeSpan)))
        {
            type.TypeClassifier = (ref reader) =>
            {
                var copy = reader;
                return deconstruct(JsonSerializer.Deserialize(ref copy, plain.GetTypeInfo(type.Type))!).CaseType;
            };
        }
    }

    private static ReadOnlySpan<byte> TextOf(in Utf8JsonReader reader) =>
        reader.ValueIsEscaped || reader.HasValueSequence ? System.Text.Encoding.UTF8.GetBytes(reader.GetString()!) : reader.ValueSpan;

    /// <summary>Reads a time without an offset as UTC. System.Text.Json would take the time zone of the machine.</summary>
    private sealed class InstantConverter() : Refinement<DateTimeOffset>(JsonMetadataServices.DateTimeOffsetConverter)
    {
        private const int DateLength = 10;

        private static readonly SearchValues<byte> Offsets = SearchValues.Create("Z+-"u8);

        protected override DateTimeOffset? TryRead(ref Utf8JsonReader reader, JsonSerializerOptions options)
        {
            var text = TextOf(reader);
            if (text.Length < DateLength || text[DateLength..].ContainsAny(Offsets))
            {
                return null;
            }

            var times = JsonMetadataServices.DateTimeConverter;
            var time = reader.TokenType == JsonTokenType.String ? reader.GetDateTime() : times.ReadAsPropertyName(ref reader, typeof(DateTime), options);
            return new DateTimeOffset(time, TimeSpan.Zero);
        }
    }

    /// <summary>Also reads the durations of the API, such as <c>30s</c> and <c>1h30m</c>.</summary>
    private sealed class DurationConverter() : Refinement<TimeSpan>(JsonMetadataServices.TimeSpanConverter)
    {
        protected override TimeSpan? TryRead(ref Utf8JsonReader reader, JsonSerializerOptions options) =>
            TextOf(reader) is [.., >= (byte)'a'] && Indexes.TimeText.ParseUnits(reader.GetString()!) is { } ticks ? TimeSpan.FromTicks(ticks) : null;
    }

    /// <summary>Reads some texts itself, and leaves everything else to the converter of System.Text.Json.</summary>
    private abstract class Refinement<T>(JsonConverter<T> standard) : JsonConverter<T>
        where T : struct
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            (reader.TokenType == JsonTokenType.String ? TryRead(ref reader, options) : null) ?? standard.Read(ref reader, typeToConvert, options);

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            TryRead(ref reader, options) ?? standard.ReadAsPropertyName(ref reader, typeToConvert, options);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => standard.Write(writer, value, options);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            standard.WriteAsPropertyName(writer, value, options);

        protected abstract T? TryRead(ref Utf8JsonReader reader, JsonSerializerOptions options);
    }
}
