using System.Text.Json;

namespace OrleansStore.Indexes;

/// <summary>Computes the encoded values of the entries that a document has in one index. Safe for concurrent use.</summary>
/// <param name="definition">The index.</param>
/// <param name="readsUnits">Whether a duration may have units, as in <c>30s</c>. That is so in the builds that began at feature level 10 or later.</param>
internal sealed class IndexValues(IndexDefinition definition, bool readsUnits = false)
{
    // One long value is appended again for each element of an array beside it.
    private const int MaxEncodedBytes = 4 * StoreLimits.MaxValueBytes;

    private static readonly string TooMany = $"It would have more than {IndexLimits.MaxEntries} entries, or {IndexLimits.MaxRows} with repeated values.";

    private readonly IndexRows _rows = new(definition.Members, definition.HasExactCase);

    public IndexDefinition Definition => definition;

    public bool ReadsUnits => readsUnits;

    /// <summary>Whether only one document may have these values. As in SQL, null is no value, so any number of documents may have it.</summary>
    public bool IsExclusive(ReadOnlySpan<byte> values) =>
        definition.IsUnique && values[0] != ValueCodec.NullTag && values.IndexOf([(byte)0, ValueCodec.NullTag]) < 0;

    /// <summary>Returns the distinct values of a document. If it does not fit the index, there are none, and the problem says why.</summary>
    public List<byte[]> Of(JsonElement document, out string? problem)
    {
        var (found, rows, bytes, refusal) = (new List<byte[]>(1), 0, 0, default(string));
        var encoded = new ElementCache<int, byte[]?>(document, TryEncode);
        problem = _rows.Visit(document, Add) ?? refusal;
        return problem is null ? found : [];

        bool Add(JsonElement[] row)
        {
            byte[] values = [];
            for (var i = 0; i < row.Length; i++)
            {
                if (encoded.Get(i, row[i]) is not { } value)
                {
                    refusal = $"{definition.Members[i]} must be of the kind {IndexJson.NameOf(definition.Members[i].Kind)}{ExampleOf(i)}, or null.";
                    return false;
                }

                (values, bytes) = (ValueCodec.Append(values, value), bytes + value.Length);
            }

            if (!Contains(found, values))
            {
                found.Add(values);
            }

            refusal = found.Count > IndexLimits.MaxEntries || ++rows > IndexLimits.MaxRows ? TooMany
                : bytes > MaxEncodedBytes ? $"The values of its entries would have more than {MaxEncodedBytes} bytes."
                : null;
            return refusal is null;
        }
    }

    /// <summary>Returns the values of a stored record. It has none if it is no document, or does not fit the index.</summary>
    public List<byte[]> Of(ReadOnlyMemory<byte> record)
    {
        using var document = DocumentJson.TryParse(record);
        return document is null ? [] : Of(document.RootElement, out _);
    }

    /// <summary>Encodes a value of one member. Returns null if it is of another kind.</summary>
    public byte[]? TryEncode(int member, JsonElement value)
    {
        var kind = definition.Members[member].Kind;
        return kind == ValueKind.Duration && !readsUnits && DocumentJson.TryGetText(value) is { } text && TimeText.ParseDuration(text) is null
            ? null
            : ValueCodec.TryEncode(value, kind, IgnoresCase(member));
    }

    public bool IgnoresCase(int member) => definition.IgnoresCase || definition.Members[member].IgnoresCase;

    public static bool Contains(List<byte[]> all, ReadOnlySpan<byte> values)
    {
        foreach (var each in all)
        {
            if (values.SequenceEqual(each))
            {
                return true;
            }
        }

        return false;
    }

    // The replicas of release 0.9 must get the same text, so only later builds have an example.
    private string ExampleOf(int member) => readsUnits && definition.Members[member].Kind == ValueKind.Duration ? ", such as 30s, 1h30m or 01:30:00" : "";
}
