using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace OrleansStore.Indexes;

/// <summary>The content of the record <c>NAME/@schema</c>. This is a stored format, which infra/docs/design/indexes.md describes.</summary>
/// <param name="Indexes">All indexes, including the dropped ones.</param>
/// <param name="MinVersion">The lowest <see cref="DocumentJson.VersionName"/> that a write may have.</param>
internal sealed record CollectionSchema(ImmutableArray<IndexDefinition> Indexes, int MinVersion = 1)
{
    public const string LevelProblem = "An index with exactCase needs feature level 10. Finalize the upgrade first.";

    private const int ClientFormat = 1;
    private const int CurrentFormat = 2;

    // The member of a schema of format 1 that holds its successor. Clients of release 0.8 ignore it.
    private const string AdoptionName = "adoption";

    /// <summary>Whether the record still has format 1, so that clients of release 0.8 maintain indexes of their own.</summary>
    public bool HasClientFormat { get; init; }

    /// <summary>Whether the buckets maintain the indexes. For format 1, they begin to when the record gets its successor.</summary>
    public bool IsAdopted { get; init; } = true;

    /// <summary>Reads a record. Returns null if it does not claim to be a schema.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: it does, but is invalid.</exception>
    public static CollectionSchema? Parse(ReadOnlyMemory<byte> value)
    {
        using var document = DocumentJson.TryParse(value);
        if (document?.RootElement is not { } json || DocumentJson.Find(json, "indexes").ValueKind != JsonValueKind.Array)
        {
            return null;
        }

        try
        {
            return DocumentJson.Find(json, "format") is { ValueKind: JsonValueKind.Number } format ? Read(json, format.GetRawText()) : null;
        }
        catch (InvalidOperationException reason)
        {
            throw new StoreException(ErrorCode.BadRequest, "The schema has a member of the wrong type, or an invalid name.", innerException: reason);
        }
    }

    /// <summary>Whether it has a definition that the replicas of release 0.9 cannot read.</summary>
    public bool NeedsLevel10 => Indexes.Any(static index => index.HasExactCase);

    public IndexDefinition? Find(string name) => Indexes.FirstOrDefault(index => index.Name == name);

    /// <summary>Returns the schema after a change, or this instance if it changes nothing.</summary>
    /// <exception cref="StoreException">The change is invalid, names a missing index, or contradicts a stored one.</exception>
    public CollectionSchema Apply(string collection, CollectionChange change)
    {
        var schema = change.MinVersion > MinVersion ? this with { MinVersion = change.MinVersion } : this;
        foreach (var declared in change.Declare)
        {
            IndexJson.Validate(declared);
            schema = schema.Declare(collection, declared with { Generation = 1, IsDropped = false });
        }

        if (change.Rebuild is { } rebuilt && schema.Require(collection, rebuilt) is var old)
        {
            schema = schema.With(old, old.IsDropped ? throw NotReady(collection, old.Name, IndexPhase.Dropped) : old with { Generation = old.Generation + 1 });
        }

        if (change.Drop is { } dropped && schema.Require(collection, dropped) is { IsDropped: false } live)
        {
            schema = live.Name != DocumentVersion.IndexName
                ? schema.With(live, live with { IsDropped = true })
                : throw IndexJson.Invalid($"The index '{live.Name}' cannot be dropped, because the queries of programs with versions need it.");
        }

        return schema.IsWithinLimits ? schema : throw new StoreException(ErrorCode.PreconditionFailed, TooManyIndexes);
    }

    /// <summary>Returns the error for a query of an index that is not ready.</summary>
    public static StoreException NotReady(string collection, string index, IndexPhase phase) => new(
        ErrorCode.IndexNotReady,
        $"The index '{index}' of '{collection}' " + phase switch
        {
            IndexPhase.Failed => "could not be built. Its status names the documents that do not fit. Correct them, and rebuild it.",
            IndexPhase.Dropped => "was dropped. To index its members again, declare an index with another name.",
            _ => "is being built. Try again when it is ready.",
        },
        isTransient: phase == IndexPhase.Building);

    /// <exception cref="StoreException"><see cref="ErrorCode.NotFound"/>: there is no such index.</exception>
    public IndexDefinition Require(string collection, string index) => Find(index) ?? throw NoSuchIndex(collection, Indexes);

    public static StoreException NoSuchIndex(string collection, IEnumerable<IndexDefinition> indexes) => new(
        ErrorCode.NotFound,
        $"The collection '{collection}' has no such index. Its indexes are: {string.Join(", ", indexes.Select(static each => each.Name))}.");

    /// <summary>Returns the record in format 2.</summary>
    public byte[] Encode() => IndexJson.Encode(writer =>
    {
        writer.WriteStartObject();
        writer.WriteNumber("format", CurrentFormat);
        writer.WriteNumber("minVersion", MinVersion);
        writer.WriteStartArray("indexes");
        foreach (var index in Indexes)
        {
            IndexJson.Write(writer, index);
        }

        writer.WriteEndArray();
        writer.WriteEndObject();
    });

    /// <summary>Returns a record of format 1 with this schema as its successor.</summary>
    public byte[] EncodeInto(ReadOnlyMemory<byte> clientFormat)
    {
        using var old = DocumentJson.TryParse(clientFormat)!;
        var record = JsonObject.Create(old.RootElement)!;
        record[AdoptionName] = JsonNode.Parse(Encode());
        return IndexJson.Encode(writer => record.WriteTo(writer));
    }

    private static string TooManyIndexes =>
        $"A collection has at most {IndexLimits.MaxIndexes} indexes with different names, and {IndexLimits.MaxIndexNames} including the dropped ones.";

    private bool IsWithinLimits => Indexes.Length <= IndexLimits.MaxIndexNames && Indexes.Count(static index => !index.IsDropped) <= IndexLimits.MaxIndexes
        && Indexes.DistinctBy(static index => index.Name).Count() == Indexes.Length;

    private static CollectionSchema? Read(JsonElement json, string format) => format == $"{CurrentFormat}" ? ReadCurrent(json)
        : format != $"{ClientFormat}" ? null
        : json.TryGetProperty(AdoptionName, out var successor) ? ReadCurrent(successor) with { HasClientFormat = true }
        : new([.. IndexJson.ReadArray(json, "indexes").Select(ReadClientIndex)]) { HasClientFormat = true, IsAdopted = false };

    private static CollectionSchema ReadCurrent(JsonElement json)
    {
        IndexJson.RequireOnly(json, "A schema", "format", "minVersion", "indexes");
        var indexes = IndexJson.ReadArray(json, "indexes").Select(static index => IndexJson.ReadDefinition(index));
        var schema = new CollectionSchema([.. indexes], IndexJson.ReadNumber(json, "minVersion"));
        return schema.IsWithinLimits ? schema : throw IndexJson.Invalid(TooManyIndexes);
    }

    private static IndexDefinition ReadClientIndex(JsonElement json)
    {
        var name = IndexJson.ReadText(DocumentJson.Find(json, "name"), "name");
        var index = new IndexDefinition(name, IndexJson.ReadMembers(json), IndexJson.ReadFlag(json, "isUnique"), IndexJson.ReadFlag(json, "ignoresCase"));
        IndexJson.Validate(index);
        return index with { IsDropped = DocumentJson.TryGetText(DocumentJson.Find(json, "state")) == nameof(IndexPhase.Dropped) };
    }

    private CollectionSchema Declare(string collection, IndexDefinition declared)
    {
        if (declared.Name == DocumentVersion.IndexName && !DocumentVersion.Index.IsSameAs(declared))
        {
            throw IndexJson.Invalid($"The name '{declared.Name}' is reserved for the index of the versions of documents.");
        }

        if (Find(declared.Name) is not { } stored)
        {
            return this with { Indexes = Indexes.Add(declared) };
        }

        // An older instance may still declare an index that was dropped. That is harmless unless it relies on the index to refuse duplicates.
        if (stored.IsDropped)
        {
            return !declared.IsUnique && stored.HasMembersOf(declared) ? this : throw new StoreException(
                stored.HasMembersOf(declared) ? ErrorCode.IndexNotReady : ErrorCode.PreconditionFailed,
                $"The index '{stored.Name}' of '{collection}' was dropped, so it cannot be declared as {declared.Describe()}. "
                + "Remove the declaration, or give it another name.");
        }

        if (stored.IsSameAs(declared))
        {
            return this;
        }

        // The schemas of release 0.8 have no rules for omitted members, so the declaration that adopts one supplies them.
        return HasClientFormat && stored.HasMembersOf(declared) ? With(stored, stored with { Members = declared.Members }) : throw new StoreException(
            ErrorCode.PreconditionFailed,
            $"The index '{stored.Name}' of '{collection}' is stored as {stored.Describe()}, but declared as {declared.Describe()}. "
            + "Declare it as it is stored. To change it, declare the new definition under another name, and drop the old index when no program uses it.");
    }

    private CollectionSchema With(IndexDefinition old, IndexDefinition changed) =>
        ReferenceEquals(old, changed) ? this : this with { Indexes = Indexes.Replace(old, changed) };
}
