using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Documents.Names;
using OrleansStore.Documents.Records;

namespace OrleansStore.Documents.Indexes;

/// <summary>An indexed member. Its path has the JSON names from the document down to the value, and <c>[]</c> for each element of an array.</summary>
internal sealed record IndexMember(ImmutableArray<string> Path, ValueKind Kind)
{
    public const string Elements = "[]";

    public override string ToString() => string.Join('.', Path).Replace("." + Elements, Elements, StringComparison.Ordinal);
}

/// <summary>An index as the schema stores it. It has all that a writer needs to compute the entries of a document.</summary>
/// <param name="Name">The name.</param>
/// <param name="Members">The members, in the order in which they sort.</param>
/// <param name="IsUnique">Whether two documents may not have the same values.</param>
/// <param name="IgnoresCase">Whether texts that differ only in case are the same.</param>
/// <param name="State">Whether writers maintain the index, and whether queries can use it.</param>
/// <param name="Generation">Counts the builds. Each has keys of its own, so that nothing of a failed build shows in the next.</param>
/// <param name="Problems">Why the build failed.</param>
internal sealed record IndexDefinition(
    string Name, ImmutableArray<IndexMember> Members, bool IsUnique, bool IgnoresCase, IndexState State, int Generation, ImmutableArray<IndexProblem> Problems)
{
    public const int MaxValueBytes = 400;

    /// <summary>A write deletes the old entries and puts the new ones, and all that must fit into one transaction.</summary>
    public const int MaxEntries = 50;

    public bool IsMaintained() => State is IndexState.Building or IndexState.Ready;

    public bool HasArray() => Members.Any(static member => member.Path.Contains(IndexMember.Elements));

    public string PrefixIn(CollectionKeys keys) => FormattableString.Invariant($"{keys.EntriesOf(Name)}{Generation}/");

    public string Describe() =>
        $"{(IsUnique ? "unique " : "")}({string.Join(", ", Members.Select(static member => $"{member}: {member.Kind}"))})"
        + (IgnoresCase ? " ignoring case" : "");

    public bool IsDefinedLike(IndexDefinition other) => Describe().Equals(other.Describe(), StringComparison.OrdinalIgnoreCase);

    /// <summary>Adds the entries of a document to a list, or returns why the document cannot be in this index.</summary>
    public string? TryAddEntries(CollectionKeys keys, string id, JsonElement document, List<IndexEntry> entries)
    {
        List<(string Values, bool HasNull)> rows = [("", false)];
        foreach (var member in Members)
        {
            var values = new SortedSet<string>(StringComparer.Ordinal);
            if (!TryCollect(document, member.Path.AsSpan(), member.Kind, values))
            {
                return $"{member} must be of the kind {member.Kind}, or null.";
            }

            if (rows.Count * values.Count > MaxEntries)
            {
                return $"It would have more than {MaxEntries} index entries.";
            }

            rows = [.. rows.SelectMany(row => values.Select(value => (row.Values + value + ValueCodec.Separator, row.HasNull || value == ValueCodec.Null)))];
        }

        if (rows.Max(static row => LayerName.CountBytes(row.Values)) - Members.Length is > MaxValueBytes and var length)
        {
            return $"The indexed values of {string.Join(", ", Members)} have {length} bytes, and the limit is {MaxValueBytes}.";
        }

        // As in SQL, null is no value, so any number of documents can have it in a unique index.
        var (prefix, suffix) = (PrefixIn(keys), KeyText.Encode(id));
        entries.AddRange(rows.Select(row => IsUnique && !row.HasNull
            ? new IndexEntry(this, StoreKey.FromText(prefix + row.Values), IsExclusive: true)
            : new IndexEntry(this, StoreKey.FromText(prefix + row.Values + suffix), IsExclusive: false)));
        return null;
    }

    /// <summary>Returns the entries of a stored record. It has none if it is no document, or cannot be in this index.</summary>
    public List<IndexEntry> EntriesOf(CollectionKeys keys, string id, JsonElement? document)
    {
        List<IndexEntry> entries = [];
        _ = document is { } json ? TryAddEntries(keys, id, json, entries) : null;
        return entries;
    }

    private bool TryCollect(JsonElement value, ReadOnlySpan<string> path, ValueKind kind, SortedSet<string> values)
    {
        if (path.IsEmpty || value.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined)
        {
            var encoded = ValueCodec.TryEncode(value, kind, IgnoresCase);
            values.Add(encoded ?? "");
            return encoded is not null;
        }

        if (path[0] != IndexMember.Elements)
        {
            return value.ValueKind == JsonValueKind.Object && TryCollect(DocumentJson.Find(value, path[0]) ?? default, path[1..], kind, values);
        }

        if (value.ValueKind != JsonValueKind.Array)
        {
            return false;
        }

        foreach (var element in value.EnumerateArray().DefaultIfEmpty().TakeWhile(_ => values.Count <= MaxEntries))
        {
            if (!TryCollect(element, path[1..], kind, values))
            {
                return false;
            }
        }

        return true;
    }
}

/// <summary>A record of an index. Its value is the id of the document. An exclusive key lacks the id, so that only one document can have it.</summary>
internal readonly record struct IndexEntry(IndexDefinition Index, StoreKey Key, bool IsExclusive);
