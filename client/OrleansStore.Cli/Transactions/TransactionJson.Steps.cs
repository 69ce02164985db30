using System.Text.Json;

namespace OrleansStore.Cli.Transactions;

/// <content>Compares, reads and increments.</content>
internal static partial class TransactionJson
{
    private static readonly string[] Compared = ["createRevision", "revision", "version", "value", "text", "exists", "count", "lease"];

    private static Guard ReadCompare(JsonElement element, string place)
    {
        CheckNames(element, place, ["key", "prefix", "op", .. Compared, "keyspace"]);
        var (key, isPrefix) = ReadPlace(element, place);
        var op = !element.TryGetProperty("op", out _) ? CompareOperator.Equal : ReadText(element, "op", place) switch
        {
            "=" => CompareOperator.Equal,
            "!=" => CompareOperator.NotEqual,
            "<" => CompareOperator.Less,
            ">" => CompareOperator.Greater,
            _ => throw Wrong(place, "op is one of =, !=, < and >"),
        };
        switch (Compared.Where(name => element.TryGetProperty(name, out _)).ToArray())
        {
            case ["value"] or ["text"]:
                return isPrefix ? Guard.CompareRange(key, op, ReadValue(element, place)) : Guard.Compare(key, op, ReadValue(element, place));
            case ["exists"] when op is CompareOperator.Equal or CompareOperator.NotEqual:
                var demanded = ReadBoolean(element, "exists", place) == (op == CompareOperator.Equal);
                return isPrefix
                    ? Guard.CompareRange(key, CompareField.Count, demanded ? CompareOperator.Greater : CompareOperator.Equal, 0)
                    : demanded ? Guard.Exists(key) : Guard.NotExists(key);
            case ["lease"] when op is CompareOperator.Equal or CompareOperator.NotEqual:
                var lease = element.GetProperty("lease").ValueKind == JsonValueKind.Null ? (LeaseId?)null
                    : LeaseId.TryParse(ReadText(element, "lease", place), out var id) ? id
                    : throw Wrong(place, "lease is neither null nor the id of a lease");
                return isPrefix ? Guard.CompareRangeLease(key, op, lease) : Guard.CompareLease(key, op, lease);
            case ["count"] when isPrefix:
                return Guard.CompareRange(key, CompareField.Count, op, ReadNumber(element, "count", place));
            case [("createRevision" or "revision" or "version") and var name]:
                var field = name switch { "createRevision" => CompareField.CreateRevision, "revision" => CompareField.Revision, _ => CompareField.Version };
                return isPrefix
                    ? Guard.CompareRange(key, field, op, ReadNumber(element, name, place))
                    : Guard.Compare(key, field, op, ReadNumber(element, name, place));
            default:
                throw Wrong(place, $"it compares one of {string.Join(", ", Compared)}; count goes with a prefix, and exists and lease go with = and !=");
        }
    }

    /// <summary>Reads a get or an increment. Returns null if the element is neither.</summary>
    private static Operation? TryReadStep(JsonElement element, string place)
    {
        if (element.TryGetProperty("increment", out var increment))
        {
            place = $"{place}.increment";
            CheckNames(increment, place, "key", "by", "min", "max", "keyspace");
            return Operation.Increment(
                ReadKey(increment, place),
                ReadInteger(increment, "by", place, 1),
                ReadInteger(increment, "min", place, long.MinValue),
                ReadInteger(increment, "max", place, long.MaxValue));
        }

        if (!element.TryGetProperty("get", out var get))
        {
            return null;
        }

        place = $"{place}.get";
        CheckNames(get, place, "key", "prefix", "limit", "count", "keyspace");
        var (key, isPrefix) = ReadPlace(get, place);
        var (hasLimit, counts) = (get.TryGetProperty("limit", out _), get.TryGetProperty("count", out _) && ReadBoolean(get, "count", place));
        return (isPrefix, hasLimit, counts) switch
        {
            (false, false, false) => Operation.Get(key),
            (true, false, true) => Operation.CountRange(key),
            (true, _, false) => Operation.GetRange(key, (int)Math.Clamp(ReadInteger(get, "limit", place, 100), 0, int.MaxValue)),
            _ => throw Wrong(place, "a limit or a count goes with a prefix, and not with each other"),
        };
    }

    private static (StoreKey Key, bool IsPrefix) ReadPlace(JsonElement element, string place) =>
        (element.TryGetProperty("key", out _), element.TryGetProperty("prefix", out _)) switch
        {
            (true, false) => (ReadKey(element, place), false),
            (false, true) => (ReadKey(element, place, "prefix"), true),
            _ => throw Wrong(place, "it has either a key or a prefix"),
        };

    private static bool ReadBoolean(JsonElement element, string name, string place) =>
        element.GetProperty(name) is { ValueKind: JsonValueKind.True or JsonValueKind.False } value
            ? value.GetBoolean()
            : throw Wrong(place, $"{name} is neither true nor false");

    private static ulong ReadNumber(JsonElement element, string name, string place) =>
        element.GetProperty(name) is { ValueKind: JsonValueKind.Number } value && value.TryGetUInt64(out var number)
            ? number
            : throw Wrong(place, $"{name} is no whole number");

    private static long ReadInteger(JsonElement element, string name, string place, long absent) =>
        !element.TryGetProperty(name, out var value) ? absent
        : value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out var number) ? number
        : throw Wrong(place, $"{name} is no whole number");
}
