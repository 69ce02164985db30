using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Calls;

/// <summary>A value of a unique index. Two are equal if the index counts them as the same.</summary>
internal sealed record UniqueValue
{
    private readonly string _encoded;
    private readonly ImmutableArray<JsonElement> _values;

    private UniqueValue(string index, string encoded, ImmutableArray<JsonElement> values) => (Index, _encoded, _values) = (index, encoded, values);

    public string Index { get; }

    public IndexQuery Lookup => new(Index) { Equal = [.. _values.Select(static value => ImmutableArray.Create(value))], Limit = 1, IsGuarded = true };

    /// <summary>Returns null if a member is null, which any number of documents may have, or is of the wrong kind.</summary>
    public static UniqueValue? TryCreate(IndexDefinition index, IReadOnlyList<JsonElement> values)
    {
        var parts = index.Members.Zip(values, (member, value) => ValueCodec.TryEncode(value, member.Kind, index.IgnoresCase || member.IgnoresCase)).ToList();
        return parts.TrueForAll(static part => part is [ValueCodec.ValueTag, ..])
            ? new(index.Name, string.Join(' ', parts.Select(static part => Convert.ToBase64String(part!))), [.. values.Select(static value => value.Clone())])
            : null;
    }

    /// <summary>Returns the values of a document in some indexes. The store refuses a document with too many.</summary>
    public static HashSet<UniqueValue> Of(ReadOnlyMemory<byte> json, IEnumerable<IndexInfo> indexes)
    {
        using var document = DocumentJson.TryParse(json);
        HashSet<UniqueValue> found = [];
        foreach (var index in document is null ? [] : indexes)
        {
            var rows = 0;
            new IndexRows(index.Definition.Members, index.Definition.HasExactCase).Visit(document!.RootElement, row =>
            {
                _ = TryCreate(index.Definition, row) is { } value && found.Add(value);
                return ++rows < IndexLimits.MaxRows;
            });
        }

        return found;
    }

    public bool Equals(UniqueValue? other) => Index == other?.Index && _encoded == other._encoded;

    public override int GetHashCode() => HashCode.Combine(Index, _encoded);
}
