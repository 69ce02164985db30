using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Indexes;

namespace OrleansStore.Contract.Collections;

/// <summary>Converts the changes and states of collections to and from JSON.</summary>
/// <remarks>Malformed JSON and invalid answers throw a <see cref="JsonException"/>, and other invalid requests a <see cref="StoreException"/>.</remarks>
internal static class CollectionJson
{
    private static readonly string[] ChangeNames = ContractJson.NamesOf<CollectionBody>();
    private static readonly string[] IndexNames = ContractJson.NamesOf<IndexBody>();
    private static readonly IndexPhase[] Phases = [IndexPhase.Building, IndexPhase.Ready, IndexPhase.Failed, IndexPhase.Dropped];

    public static byte[] WriteChange(CollectionChange change) => IndexJson.Encode(writer =>
    {
        writer.WriteStartObject();
        writer.WriteBoolean("create", change.Creates);
        writer.WriteStartArray("indexes");
        foreach (var index in change.Declare)
        {
            IndexJson.Write(writer, index with { Generation = 1, IsDropped = false });
        }

        writer.WriteEndArray();
        if (change.MinVersion > 0)
        {
            writer.WriteNumber("minVersion", change.MinVersion);
        }

        TransactionWriter.WriteIfAny(writer, "rebuild"u8, change.Rebuild);
        TransactionWriter.WriteIfAny(writer, "drop"u8, change.Drop);
        writer.WriteEndObject();
    });

    /// <summary>Reads a <see cref="CollectionBody"/>. An empty body counts as an empty object.</summary>
    public static CollectionChange ReadChange(ReadOnlySpan<byte> body)
    {
        var json = ParseRequest<CollectionBody>(body.IsEmpty ? "{}"u8 : body);
        IndexJson.RequireOnly(json, "A change of a collection", ChangeNames);
        ImmutableArray<IndexDefinition> indexes = [.. IndexJson.ReadArray(json, "indexes").Select(static index => ReadIndex(index, name: null))];
        return new CollectionChange
        {
            Creates = !json.TryGetProperty("create", out _) || IndexJson.ReadFlag(json, "create"),
            Declare = IndexJson.ReadFlag(json, "versions") ? indexes.Add(DocumentVersion.Index) : indexes,
            MinVersion = json.TryGetProperty("minVersion", out _) ? IndexJson.ReadNumber(json, "minVersion") : 0,
            Rebuild = ReadOptionalText(json, "rebuild"),
            Drop = ReadOptionalText(json, "drop"),
        };
    }

    /// <summary>Reads an <see cref="IndexBody"/> for the index that a path names.</summary>
    public static IndexDefinition ReadIndex(ReadOnlySpan<byte> body, string name) => ReadIndex(ParseRequest<IndexBody>(body), name);

    public static CollectionStatus ReadStatus(ReadOnlySpan<byte> body) => ToStatus(ContractJson.Read<CollectionAnswer>(body));

    public static CollectionPage ReadPage(ReadOnlySpan<byte> body)
    {
        var page = ContractJson.Read<CollectionsAnswer>(body);
        return new([.. page.Items.Select(ToStatus)], page.Next);
    }

    public static IndexDifferences ReadDifferences(ReadOnlySpan<byte> body)
    {
        var page = ContractJson.Read<DifferencesAnswer>(body);
        return new(ToProblems(page.Missing), ToProblems(page.Stale), page.Next);
    }

    public static CollectionsAnswer ToAnswer(CollectionPage page) => new([.. page.Collections.Select(ToAnswer)], page.Next);

    public static CollectionAnswer ToAnswer(CollectionStatus status) => new(
        status.Name, status.Version, status.MinVersion, [.. status.Indexes.Select(ToAnswer)], status.IsPreparing, status.IsSettled, status.Progress.Visited,
        status.Progress.Total, status.Stall);

    public static IndexAnswer ToAnswer(IndexInfo info)
    {
        var index = info.Definition;
        var members = index.Members.Select(static each =>
            new MemberEntry(each.Path, IndexJson.NameOf(each.Kind), each.Default, each.IsRequired, each.IgnoresCase, each.Levels == 1 ? null : each.Levels));
        return new(
            index.Name, NameOf(info.Phase), [.. members], index.IsUnique, index.IgnoresCase, index.Generation, ToEntries(info.Problems), index.HasExactCase);
    }

    public static DifferencesAnswer ToAnswer(IndexDifferences page) => new(ToEntries(page.Missing), ToEntries(page.Stale), page.Cursor);

    public static RefusalEntry? ToEntry(IndexRefusal? refusal) => refusal is null
        ? null
        : new(
            refusal.Document, refusal.Index is "" ? null : refusal.Index, refusal.Reason is "" ? null : refusal.Reason, refusal.Holder,
            CollectionName.OfDocument(refusal.Document).IsEmpty ? null : DocumentIds.Of(refusal.Document),
            refusal.Holder is { } holder ? DocumentIds.Of(holder) : null);

    public static IndexRefusal? ToRefusal(RefusalEntry? entry) => entry is null ? null : new(entry.Key, entry.Index ?? "", entry.Reason ?? "", entry.Holder);

    public static string NameOf(IndexPhase phase) => JsonNamingPolicy.CamelCase.ConvertName(phase.ToString());

    /// <summary>Parses the body of a request, without its members that are null. The result does not refer to it.</summary>
    public static JsonElement ParseRequest<TBody>(ReadOnlySpan<byte> body)
    {
        if (body.Length > CollectionPaths.MaxBodyBytes)
        {
            throw new StoreException(ErrorCode.ValueTooLarge, $"The request has {body.Length} bytes. At most {CollectionPaths.MaxBodyBytes} are allowed.");
        }

        var json = new StrictJson(body);
        var value = json.ReadValue();
        json.End();
        return NullMembers.Remove(value, ContractJson.TypeOf<TBody>());
    }

    /// <summary>Returns null if the member is omitted or null.</summary>
    public static string? ReadOptionalText(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var json) && json.ValueKind != JsonValueKind.Null ? IndexJson.ReadText(json, name) : null;

    private static IndexDefinition ReadIndex(JsonElement json, string? name)
    {
        IndexJson.RequireOnly(json, "An index", IndexNames);
        return IndexJson.ReadDefinition(json, name);
    }

    private static CollectionStatus ToStatus(CollectionAnswer answer) => new(answer.Name, answer.Version, answer.MinVersion, [.. answer.Indexes.Select(ToInfo)])
    {
        IsPreparing = answer.Preparing,
        IsSettled = answer.Settled,
        Progress = (answer.Visited, answer.Total),
        Stall = answer.Stall,
    };

    private static IndexInfo ToInfo(IndexAnswer answer)
    {
        // A state from a later release counts as one in which the index cannot be queried yet.
        var phase = Phases.FirstOrDefault(each => NameOf(each) == answer.State, IndexPhase.Building);
        var members = answer.Members.Select(static each => new IndexMember([.. each.Path], ParseKind(each.Kind))
        {
            Default = each.Default,
            IsRequired = each.Required,
            Levels = each.Levels ?? 1,
            IgnoresCase = each.IgnoreCase,
        });
        var index = new IndexDefinition(answer.Name, [.. members], answer.Unique, answer.IgnoreCase) { HasExactCase = answer.ExactCase };
        return new(index with { Generation = answer.Generation, IsDropped = phase == IndexPhase.Dropped }, phase, ToProblems(answer.Problems));
    }

    private static ValueKind ParseKind(string name) =>
        Enum.GetValues<ValueKind>().FirstOrDefault(kind => IndexJson.NameOf(kind) == name) is not 0 and var found
            ? found
            : throw new JsonException($"An index has a member of the kind '{name}', which this release does not know.");

    private static DocumentProblemEntry[] ToEntries(ImmutableArray<DocumentProblem> problems) =>
        [.. problems.Select(static each => new DocumentProblemEntry(each.Id, each.Message))];

    private static ImmutableArray<DocumentProblem> ToProblems(IReadOnlyList<DocumentProblemEntry> entries) =>
        [.. entries.Select(static each => new DocumentProblem(each.Id, each.Message))];
}
