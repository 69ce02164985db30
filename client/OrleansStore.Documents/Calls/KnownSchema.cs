using System.Collections.Immutable;
using OrleansStore.Documents.Declarations;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Calls;

/// <summary>The status of a collection as a program saw it last, with the parts that its writes need. Immutable.</summary>
internal sealed class KnownSchema(CollectionStatus status, List<DeclaredIndex> declared)
{
    public CollectionStatus Status => status;

    public ImmutableArray<IndexMember> Required { get; } =
        [.. Live(status).SelectMany(static index => index.Definition.Members).Where(static member => member.IsRequired)];

    /// <summary>The required members that the program's JSON options may omit.</summary>
    public ImmutableArray<DeclaredMember> Omissible { get; } =
    [
        .. Live(status).Join(declared, static stored => stored.Definition.Name, static own => own.Definition.Name, static (stored, own) =>
            own.Members.Zip(stored.Definition.Members).Where(static pair => pair.First.MayBeOmitted && pair.Second.IsRequired))
            .SelectMany(static pairs => pairs.Select(static pair => pair.First)),
    ];

    /// <summary>The indexes that programs have declared.</summary>
    public IEnumerable<IndexInfo> Indexes => status.Indexes.Where(static index => index.Definition.Name != DocumentVersion.IndexName);

    /// <summary>Whether a unique index may have to compare values that different versions store differently.</summary>
    public bool HasUniqueVersions { get; } = status.Indexes.Any(static index => index.Definition.Name == DocumentVersion.IndexName)
        && Live(status).Any(static index => index.Definition.IsUnique);

    public IEnumerable<IndexInfo> Unique => Live(status).Where(static index => index.Definition.IsUnique);

    /// <summary>Whether a document lacks a required member, or does not have the shape of its path.</summary>
    public static bool Lacks(ReadOnlyMemory<byte> json, IndexMember member)
    {
        using var document = DocumentJson.TryParse(json);
        return document is null || new IndexRows([member]).Visit(document.RootElement, static _ => true) is not null;
    }

    public IndexInfo? Find(string index) => status.Indexes.FirstOrDefault(each => each.Definition.Name == index);

    /// <summary>Returns the condition that the bucket of a document enforces the collection, and in no later version than this one.</summary>
    public Guard GuardFor(StoreKey document) => Guard.Compare(document, CompareField.Schema, CompareOperator.Less, status.Version + 1);

    private static IEnumerable<IndexInfo> Live(CollectionStatus status) => status.Indexes.Where(static index => index.Phase != IndexPhase.Dropped);
}
