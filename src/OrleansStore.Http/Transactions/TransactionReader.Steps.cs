using System.Buffers.Binary;
using System.Text.Json;
using OrleansStore.Http.Leases;

namespace OrleansStore.Http.Transactions;

/// <content>Compares, reads and increments.</content>
internal sealed partial class TransactionReader
{
    private const int DefaultLimit = 100;

    private static readonly string[] CompareNames =
        ["key", "prefix", "createRevision", "revision", "version", "value", "text", "exists", "count", "lease", "op", "keyspace"];
    private static readonly string[] GetNames = ["key", "prefix", "limit", "count", "keyspace"];
    private static readonly string[] IncrementNames = ["key", "by", "min", "max", "keyspace"];

    private Guard ReadCompare(ref StrictJson json)
    {
        StoreKey? key = null;
        var isPrefix = false;
        var op = CompareOperator.Equal;
        (string Name, ulong Number, byte[]? Value)? compared = null;
        var seen = json.StartObject();
        while (TryReadMember(ref json, seen, CompareNames, out var name))
        {
            switch (name)
            {
                case "key" or "prefix":
                    key = key is null ? ReadKey(ref json) : throw json.Error("A compare has a key or a prefix.");
                    isPrefix = name == "prefix";
                    break;
                case "op":
                    op = ReadOperator(ref json);
                    break;
                default:
                    compared = compared is null ? ReadCompared(ref json, name) : throw json.Error("A compare looks at one thing; two things are two compares.");
                    break;
            }
        }

        var place = key ?? throw json.Error("The key or prefix is missing.");
        var (what, number, value) = compared ?? throw json.Error($"The compare looks at nothing: {string.Join(", ", CompareNames[2..^2])}.");
        if (what == "lease")
        {
            var lease = value is null ? (LeaseId?)null : new LeaseId(BinaryPrimitives.ReadUInt128BigEndian(value));
            return op is not (CompareOperator.Equal or CompareOperator.NotEqual) ? throw json.Error("lease is = or !=.")
                : isPrefix ? Guard.CompareRangeLease(place, op, lease) : Guard.CompareLease(place, op, lease);
        }

        if (value is not null)
        {
            return isPrefix ? Guard.CompareRange(place, op, value) : Guard.Compare(place, op, value);
        }

        if (what == "exists")
        {
            // A key exists if its create revision is above 0. A range exists if it contains a record.
            var demanded = op is CompareOperator.Equal or CompareOperator.NotEqual
                ? (number == 1) == (op == CompareOperator.Equal)
                : throw json.Error("exists is = or !=.");
            return isPrefix ? Guard.CompareRange(place, CompareField.Count, demanded ? CompareOperator.Greater : CompareOperator.Equal, 0)
                : demanded ? Guard.Exists(place) : Guard.NotExists(place);
        }

        var field = what switch
        {
            "createRevision" => CompareField.CreateRevision,
            "revision" => CompareField.Revision,
            "version" => CompareField.Version,
            _ => CompareField.Count
        };
        return isPrefix ? Guard.CompareRange(place, field, op, number)
            : field == CompareField.Count ? throw json.Error("Only a prefix has a count.")
            : Guard.Compare(place, field, op, number);
    }

    private (string Name, ulong Number, byte[]? Value) ReadCompared(ref StrictJson json, string name)
    {
        if (name is "value" or "text")
        {
            return (name, 0, ReadValue(ref json, isText: name == "text", isGiven: false));
        }

        if (name == "lease")
        {
            return (name, 0, ReadLease(ref json));
        }

        var number = name == "exists" ? (json.ReadBoolean() ? 1UL : 0UL) : json.ReadNumber();
        return name == "count" && number > (ulong)StoreLimits.MaxRangeRecords
            ? throw json.Error($"Counts go up to {StoreLimits.MaxRangeRecords}.")
            : (name, number, null);
    }

    /// <returns>The id of a lease; null for none.</returns>
    private static byte[]? ReadLease(ref StrictJson json)
    {
        if (json.TokenType == JsonTokenType.Null)
        {
            return null;
        }

        var bytes = new byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, LeaseId.TryParse(json.ReadText(), out var lease) ? lease.Value : throw json.Error(LeaseTarget.Mistake));
        return bytes;
    }

    private static CompareOperator ReadOperator(ref StrictJson json) => json.ReadText() switch
    {
        "=" => CompareOperator.Equal,
        "!=" => CompareOperator.NotEqual,
        "<" => CompareOperator.Less,
        ">" => CompareOperator.Greater,
        _ => throw json.Error("One of =, !=, < and > is expected."),
    };

    private Operation ReadGet(ref StrictJson json)
    {
        StoreKey? key = null;
        var seen = json.StartObject();
        var (limit, counts) = (DefaultLimit, false);
        while (TryReadMember(ref json, seen, GetNames, out var name))
        {
            switch (name)
            {
                case "key" or "prefix":
                    key = key is null ? ReadKey(ref json) : throw json.Error("A get has a key or a prefix.");
                    break;
                case "limit":
                    limit = json.ReadNumber() is >= 1 and <= ScanRequest.MaxLimit and var number
                        ? (int)number
                        : throw json.Error($"The limit is in [1, {ScanRequest.MaxLimit}].");
                    break;
                default:
                    counts = json.ReadBoolean();
                    break;
            }
        }

        var place = key ?? throw json.Error("The key or prefix is missing.");
        Count(ref json, place.Bytes.Length);
        if (!seen.Contains("prefix"))
        {
            return !seen.Contains("limit") && !seen.Contains("count")
                ? Operation.Get(place)
                : throw json.Error("Only the get of a prefix has a limit or a count.");
        }

        return !counts ? Operation.GetRange(place, limit) : seen.Contains("limit") ? throw json.Error("A count has no limit.") : Operation.CountRange(place);
    }

    private Operation ReadIncrement(ref StrictJson json)
    {
        StoreKey? key = null;
        var (by, min, max) = (1L, long.MinValue, long.MaxValue);
        var seen = json.StartObject();
        while (TryReadMember(ref json, seen, IncrementNames, out var name))
        {
            switch (name)
            {
                case "key":
                    key = ReadKey(ref json);
                    break;
                case "by":
                    by = json.ReadInteger();
                    break;
                case "min":
                    min = json.ReadInteger();
                    break;
                default:
                    max = json.ReadInteger();
                    break;
            }
        }

        var counter = key ?? throw json.Error("The key is missing.");
        Count(ref json, counter.Bytes.Length);
        return min <= max ? Operation.Increment(counter, by, min, max) : throw json.Error("min is above max.");
    }
}
