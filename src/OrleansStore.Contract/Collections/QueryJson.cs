using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Indexes;

namespace OrleansStore.Contract.Collections;

/// <summary>Converts an <see cref="IndexQuery"/> to and from a <see cref="QueryBody"/>. The store checks the kinds of values and the other limits.</summary>
internal static class QueryJson
{
    private static readonly string[] QueryNames = ContractJson.NamesOf<QueryBody>();
    private static readonly string[] FilterNames = ContractJson.NamesOf<FilterBody>();
    private static readonly ValueCondition Unbounded = new();

    public static byte[] Write(IndexQuery query) => IndexJson.Encode(writer =>
    {
        writer.WriteStartObject();
        writer.WriteString("index"u8, query.Index);
        writer.WriteStartArray("equal"u8);
        foreach (var alternatives in query.Equal)
        {
            WriteAlternatives(writer, alternatives);
        }

        writer.WriteEndArray();
        WriteCondition(writer, query.Range ?? Unbounded);
        WriteFilters(writer, query.Where);
        writer.WriteNumber("limit"u8, query.Limit);
        TransactionWriter.WriteIfAny(writer, "cursor"u8, query.Cursor);
        IndexJson.WriteFlag(writer, "descending", query.IsDescending);
        IndexJson.WriteFlag(writer, "count", query.Counts);
        IndexJson.WriteFlag(writer, "guard", query.IsGuarded);
        writer.WriteEndObject();
    });

    /// <summary>Reads a query. The result does not refer to the body.</summary>
    /// <exception cref="MalformedJsonException">The body is not JSON.</exception>
    /// <exception cref="StoreException">It is not a query.</exception>
    public static IndexQuery Read(ReadOnlySpan<byte> body)
    {
        var json = CollectionJson.ParseRequest<QueryBody>(body);
        IndexJson.RequireOnly(json, "A query", QueryNames);
        var query = new IndexQuery(CollectionJson.ReadOptionalText(json, "index") ?? throw IndexJson.Invalid("A query must name its 'index'."));
        return query with
        {
            Equal = [.. IndexJson.ReadArray(json, "equal").Select(ReadAlternatives)],
            Range = ReadBounds(json) is var range && range != Unbounded ? range : null,
            Where = [.. IndexJson.ReadArray(json, "where").Select(ReadFilter)],
            IsDescending = IndexJson.ReadFlag(json, "descending"),
            Limit = json.TryGetProperty("limit"u8, out var limit) ? ReadLimit(limit) : query.Limit,
            Cursor = CollectionJson.ReadOptionalText(json, "cursor"),
            Counts = IndexJson.ReadFlag(json, "count"),
            IsGuarded = IndexJson.ReadFlag(json, "guard"),
        };
    }

    /// <summary>Reads a <see cref="FilterBody"/>.</summary>
    /// <exception cref="StoreException">It is invalid.</exception>
    public static DocumentFilter ReadFilter(JsonElement json)
    {
        IndexJson.RequireOnly(json, "A filter", FilterNames);
        var condition = ReadBounds(json) with
        {
            AnyOf = (ReadValue(json, "equal"), json.TryGetProperty("anyOf"u8, out _)) switch
            {
                (null, false) => default,
                (null, true) => ReadAnyOf(json),
                ({ } value, false) => ImmutableArray.Create(value),
                _ => throw IndexJson.Invalid("A filter has either 'equal' or 'anyOf', not both."),
            },
        };
        var kind = CollectionJson.ReadOptionalText(json, "kind") is { } name ? IndexJson.ParseKind(name) : InferKind(condition);
        var member = new IndexMember(IndexJson.ReadPath(json), kind)
        {
            Default = ReadValue(json, "default") is { ValueKind: not JsonValueKind.Null } fallback ? fallback : null,
            Levels = IndexJson.ReadNumber(json, "levels"),
            IgnoresCase = IndexJson.ReadFlag(json, "ignoreCase"),
        };
        IndexJson.Validate(member);
        return condition != Unbounded
            ? new DocumentFilter(member, condition)
            : throw IndexJson.Invalid("A filter has no condition. Add equal, anyOf, greaterThan, atLeast, lessThan, atMost or startsWith.");
    }

    private static ValueKind InferKind(ValueCondition condition)
    {
        JsonElement?[] bounds = [condition.GreaterThan, condition.AtLeast, condition.LessThan, condition.AtMost];
        var values = bounds.OfType<JsonElement>().Concat(condition.AnyOf.IsDefault ? [] : condition.AnyOf);
        return values.FirstOrDefault(static value => value.ValueKind != JsonValueKind.Null).ValueKind switch
        {
            JsonValueKind.Number => ValueKind.Number,
            JsonValueKind.True or JsonValueKind.False => ValueKind.Boolean,
            _ => ValueKind.Text,
        };
    }

    private static int ReadLimit(JsonElement json) =>
        json.ValueKind == JsonValueKind.Number && json.TryGetInt32(out var limit) && limit is >= 1 and <= ScanRequest.MaxLimit
            ? limit
            : throw IndexJson.Invalid($"'limit' must be a whole number from 1 to {ScanRequest.MaxLimit}.");

    private static ImmutableArray<JsonElement> ReadAlternatives(JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            return [CheckValue(json, "equal")];
        }

        IndexJson.RequireOnly(json, "An element of 'equal' that is not a value", "anyOf");
        return json.TryGetProperty("anyOf"u8, out _) ? ReadAnyOf(json) : throw IndexJson.Invalid("An object in 'equal' must have 'anyOf'.");
    }

    private static ImmutableArray<JsonElement> ReadAnyOf(JsonElement parent) =>
        [.. IndexJson.ReadArray(parent, "anyOf").Select(static value => CheckValue(value, "anyOf"))];

    private static ValueCondition ReadBounds(JsonElement parent) => new()
    {
        GreaterThan = ReadValue(parent, "greaterThan"),
        AtLeast = ReadValue(parent, "atLeast"),
        LessThan = ReadValue(parent, "lessThan"),
        AtMost = ReadValue(parent, "atMost"),
        StartsWith = CollectionJson.ReadOptionalText(parent, "startsWith"),
    };

    private static JsonElement? ReadValue(JsonElement parent, string name) => parent.TryGetProperty(name, out var value) ? CheckValue(value, name) : null;

    private static JsonElement CheckValue(JsonElement value, string name) => value.ValueKind is JsonValueKind.Object or JsonValueKind.Array
        ? throw IndexJson.Invalid($"A value of '{name}' must be a string, a number, true, false or null.")
        : value;

    private static void WriteAlternatives(Utf8JsonWriter writer, ImmutableArray<JsonElement> alternatives)
    {
        if (alternatives is [var only])
        {
            WriteValue(writer, only);
            return;
        }

        writer.WriteStartObject();
        WriteCondition(writer, new ValueCondition { AnyOf = alternatives });
        writer.WriteEndObject();
    }

    private static void WriteFilters(Utf8JsonWriter writer, ImmutableArray<DocumentFilter> filters)
    {
        if (filters.IsEmpty)
        {
            return;
        }

        writer.WriteStartArray("where"u8);
        foreach (var (member, condition) in filters)
        {
            writer.WriteStartObject();
            IndexJson.WriteProperties(writer, member with { IsRequired = false });
            WriteCondition(writer, condition);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static void WriteCondition(Utf8JsonWriter writer, ValueCondition condition)
    {
        if (!condition.AnyOf.IsDefault)
        {
            writer.WriteStartArray("anyOf"u8);
            foreach (var value in condition.AnyOf)
            {
                WriteValue(writer, value);
            }

            writer.WriteEndArray();
        }

        WriteBound(writer, "greaterThan"u8, condition.GreaterThan);
        WriteBound(writer, "atLeast"u8, condition.AtLeast);
        WriteBound(writer, "lessThan"u8, condition.LessThan);
        WriteBound(writer, "atMost"u8, condition.AtMost);
        TransactionWriter.WriteIfAny(writer, "startsWith"u8, condition.StartsWith);
    }

    private static void WriteBound(Utf8JsonWriter writer, ReadOnlySpan<byte> name, JsonElement? bound)
    {
        // The server would take null for no bound.
        if (bound is { ValueKind: JsonValueKind.Null or JsonValueKind.Undefined })
        {
            throw IndexJson.Invalid("A bound cannot be null.");
        }

        if (bound is { } value)
        {
            writer.WritePropertyName(name);
            WriteValue(writer, value);
        }
    }

    private static void WriteValue(Utf8JsonWriter writer, JsonElement value) =>
        writer.WriteRawValue(value.ValueKind == JsonValueKind.Undefined ? "null" : value.GetRawText(), skipInputValidation: true);
}
