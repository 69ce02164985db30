using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Client;
using OrleansStore.Documents.Records;

namespace OrleansStore.Documents.Indexes;

/// <summary>The schema record of a collection. This is a stored format.</summary>
/// <param name="Format">A release refuses a higher number, because it could not maintain the indexes.</param>
/// <param name="Id">Distinguishes this collection from others of the same name.</param>
/// <param name="Indexes">All indexes, including the dropped ones.</param>
internal sealed record Schema(int Format, Guid Id, ImmutableArray<IndexDefinition> Indexes)
{
    public const int CurrentFormat = 1;
    public const int MaxIndexes = 16;
    public const int MaxNames = 256;

    public static Schema Parse(CollectionKeys keys, StoreItem? record)
    {
        if (record is null)
        {
            throw new StoreException(ErrorCode.NotFound, $"The schema of the collection '{keys.Name}' was deleted. Open the collection again.");
        }

        return DocumentJson.TryParse(record.Value) is { } json && DocumentJson.Find(json, "format")?.GetRawText() == $"{CurrentFormat}"
            ? record.As(SchemaJson.Default.Schema).Value
            : throw new StoreException(
                ErrorCode.UnsupportedFormat, $"The record '{record.Key}' is not a schema that this release can read. Upgrade OrleansStore.Documents.");
    }

    public IndexDefinition? Find(string name) => Indexes.FirstOrDefault(index => index.Name == name);

    public IEnumerable<IndexDefinition> Maintained() => Indexes.Where(static index => index.IsMaintained());

    public bool IsBuilding() => Indexes.Any(static index => index.State == IndexState.Building);

    public Schema With(IndexDefinition changed) => this with { Indexes = [.. Indexes.Select(index => index.Name == changed.Name ? changed : index)] };

    /// <summary>Returns the schema with the declared indexes that it lacks, or this instance if it has them all.</summary>
    /// <exception cref="InvalidOperationException">A declaration differs from the stored one, or there would be too many indexes.</exception>
    public Schema Declare(CollectionKeys keys, IEnumerable<IndexDefinition> declared)
    {
        var schema = this;
        foreach (var index in declared)
        {
            schema = Find(index.Name) switch
            {
                null => schema with { Indexes = schema.Indexes.Add(index) },
                var stored when stored.IsDefinedLike(index) => schema,
                var stored => throw new InvalidOperationException(
                    $"The index '{index.Name}' of '{keys.Name}' is stored as {stored.Describe()}, but declared as {index.Describe()}. "
                    + "Declare the new definition under another name, and drop the old index when no instance uses it."),
            };
        }

        return schema.Indexes.Length <= MaxNames && schema.Indexes.Count(static index => index.State != IndexState.Dropped) <= MaxIndexes
            ? schema
            : throw new InvalidOperationException($"A collection has at most {MaxIndexes} indexes, and {MaxNames} including the dropped ones.");
    }

    /// <summary>Returns the entries of a document in all maintained indexes, and a problem for each index that it cannot be in.</summary>
    /// <remarks>At the limit of entries, an index that is being built cannot displace a ready one.</remarks>
    public (List<IndexEntry> Entries, List<IndexProblem> Problems) EntriesOf(CollectionKeys keys, string id, JsonElement? document)
    {
        (List<IndexEntry> Entries, List<IndexProblem> Problems) all = ([], []);
        foreach (var index in Maintained().OrderBy(static index => index.State == IndexState.Building))
        {
            List<IndexEntry> own = [];
            var problem = document is { } json ? index.TryAddEntries(keys, id, json, own) : "It is not a JSON object.";
            problem ??= all.Entries.Count + own.Count > IndexDefinition.MaxEntries
                ? $"It would have more than {IndexDefinition.MaxEntries} index entries."
                : null;
            if (problem is null)
            {
                all.Entries.AddRange(own);
            }
            else
            {
                all.Problems.Add(new IndexProblem(index.Name, id, problem));
            }
        }

        return all;
    }

    public void WriteTo(StoreTransaction transaction, CollectionKeys keys) =>
        transaction.As(SchemaJson.Default.Schema).Put(keys.Schema, this, Timeout.InfiniteTimeSpan);
}

/// <summary>The record of a pass that builds indexes. This is a stored format.</summary>
/// <param name="Collection">The id of the schema.</param>
/// <param name="Indexes">The generation of each index of the pass.</param>
/// <param name="After">The key of the last document that the pass has visited, without the prefix of documents; null at the start.</param>
/// <param name="Problems">The documents that cannot be indexed.</param>
internal sealed record BuildProgress(Guid Collection, Dictionary<string, int> Indexes, byte[]? After, ImmutableArray<IndexProblem> Problems)
{
    public static BuildProgress Start(Schema schema) => new(
        schema.Id,
        schema.Indexes.Where(static index => index.State == IndexState.Building).ToDictionary(static index => index.Name, static index => index.Generation),
        After: null,
        Problems: []);

    public bool Includes(IndexDefinition index) => index.State == IndexState.Building && Indexes.GetValueOrDefault(index.Name) == index.Generation;
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Schema))]
[JsonSerializable(typeof(BuildProgress))]
internal sealed partial class SchemaJson : JsonSerializerContext;
