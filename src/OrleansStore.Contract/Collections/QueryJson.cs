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
        if (query.Version is { } version)
        {
            writer.WriteNumber("version"u8, version.Number);
            writer.WriteNumber("compatibleWith"u8, version.CompatibleWith);
        }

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
            Version = ReadVersion(json),
        };
    }

    /// <summary>Reads a <see cref="FilterBody"/>.</summary>
    /// <exception cref="StoreException">It is invalid.</exception>
    public static DocumentFilter ReadFilter(JsonElement json)
    {
        IndexJson.RequireOnly(json, "A filter", FilterNames);
        var condition = ReadBounds(json) with { AnyOf = ReadValues(json, "equal", "anyOf") };
        var kind = CollectionJson.ReadOptionalText(json, "kind");
        var member = new IndexMember(IndexJson.ReadPath(json), kind is null ? InferKind(condition) : IndexJson.ParseKind(kind))
        {
            IsRequired = IndexJson.ReadFlag(json, "required"),
            Default = ReadValue(json, "default") is { ValueKind: not JsonValueKind.Null } fallback ? fallback : null,
            Levels = IndexJson.ReadNumber(json, "levels"),
            IgnoresCase = IndexJson.ReadFlag(json, "ignoreCase"),
        };
        IndexJson.Validate(member);
        return condition != Unbounded
            ? new DocumentFilter(member, condition) { IsUntyped = kind is null }
            : throw IndexJson.Invalid("A filter has no condition. Add equal, anyOf, notEqual, noneOf, greaterThan, atLeast, lessThan, atMost or startsWith.");
    }

    private static ValueKind InferKind(ValueCondition condition)
    {
        JsonElement?[] bounds = [condition.GreaterThan, condition.AtLeast, condition.LessThan, condition.AtMost];
        var values = bounds.OfType<JsonElement>().Concat(condition.AnyOf.IsDefault ? [] : condition.AnyOf)
            .Concat(condition.NoneOf.IsDefault ? [] : condition.NoneOf);
        return ValueCodec.KindOf(values.FirstOrDefault(static value => value.ValueKind != JsonValueKind.Null));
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
        return json.TryGetProperty("anyOf"u8, out _) ? ReadList(json, "anyOf") : throw IndexJson.Invalid("An object in 'equal' must have 'anyOf'.");
    }

    private static DocumentVersion? ReadVersion(JsonElement query)
    {
        var statesOldest = query.TryGetProperty("compatibleWith"u8, out _);
        if (!query.TryGetProperty("version"u8, out _))
        {
            return statesOldest ? throw IndexJson.Invalid("'compatibleWith' needs 'version'.") : null;
        }

        var number = IndexJson.ReadNumber(query, "version");
        return new DocumentVersion(number, statesOldest ? IndexJson.ReadNumber(query, "compatibleWith") : number);
    }

    /// <summary>Reads a list that may also be given as one value. The result is the default value if there is neither.</summary>
    private static ImmutableArray<JsonElement> ReadValues(JsonElement parent, string single, string list) =>
        (ReadValue(parent, single), parent.TryGetProperty(list, out _)) switch
        {
            (null, false) => default,
            (null, true) => ReadList(parent, list),
            ({ } value, false) => ImmutableArray.Create(value),
            _ => throw IndexJson.Invalid($"Give either '{single}' or '{list}', not both."),
        };

    private static ImmutableArray<JsonElement> ReadList(JsonElement parent, string name) =>
        [.. IndexJson.ReadArray(parent, name).Select(value => CheckValue(value, name))];

    private static ValueCondition ReadBounds(JsonElement parent) => new()
    {
        NoneOf = ReadValues(parent, "notEqual", "noneOf"),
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
        foreach (var filter in filters)
        {
            writer.WriteStartObject();
            IndexJson.WriteProperties(writer, filter.Member, omitsKind: filter.IsUntyped);
            WriteCondition(writer, filter.Condition);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static void WriteCondition(Utf8JsonWriter writer, ValueCondition condition)
    {
        WriteList(writer, "anyOf"u8, condition.AnyOf);
        WriteList(writer, "noneOf"u8, condition.NoneOf);
        WriteBound(writer, "greaterThan"u8, condition.GreaterThan);
        WriteBound(writer, "atLeast"u8, condition.AtLeast);
        WriteBound(writer, "lessThan"u8, condition.LessThan);
        WriteBound(writer, "atMost"u8, condition.AtMost);
        TransactionWriter.WriteIfAny(writer, "startsWith"u8, condition.StartsWith);
    }

    private static void WriteList(Utf8JsonWriter writer, ReadOnlySpan<byte> name, ImmutableArray<JsonElement> values)
    {
        if (values.IsDefault)
        {
            return;
        }

        writer.WriteStartArray(name);
        foreach (var value in values)
        {
            WriteValue(writer, value);
        }

        writer.WriteEndArray();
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
