using System.Text.Json;
using OrleansStore.Indexes;

namespace OrleansStore.Grains.Abstractions.Requests;

/// <summary>Changes a collection, or only reads its status. Definitions have the JSON of a schema.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.change-collection")]
internal sealed record ChangeCollection(string Name, bool Creates, byte[][] Declare, string? Rebuild, string? Drop, int MinVersion, bool PrefersNearby)
    : RouterRequest<CollectionMessage>
{
    public static ChangeCollection Of(string name, CollectionChange change, bool prefersNearby) =>
        new(name, change.Creates, [.. change.Declare.Select(IndexMessage.Encode)], change.Rebuild, change.Drop, change.MinVersion, prefersNearby);

    public CollectionChange ToChange() =>
        new() { Creates = Creates, Declare = [.. Declare.Select(IndexMessage.Decode)], Rebuild = Rebuild, Drop = Drop, MinVersion = MinVersion };
}

/// <summary>Lists a page of collections.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.list-collections")]
internal sealed record ListCollections(string Prefix, string? Start, int Limit) : RouterRequest<CollectionsMessage>;

/// <summary>Compares a part of an index with the documents.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.verify-index")]
internal sealed record VerifyIndex(string Name, string Index, string? Cursor) : RouterRequest<DifferencesMessage>;

/// <summary>A <see cref="CollectionStatus"/> in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.collection")]
internal sealed record CollectionMessage(
    string Name, ulong Version, int MinVersion, IndexMessage[] Indexes, bool IsPreparing, bool IsSettled, long Visited, long Total, string? Stall)
{
    public static CollectionMessage Of(CollectionStatus status) => new(
        status.Name, status.Version, status.MinVersion, [.. status.Indexes.Select(IndexMessage.Of)], status.IsPreparing, status.IsSettled,
        status.Progress.Visited, status.Progress.Total, status.Stall);

    public CollectionStatus ToStatus() => new(Name, Version, MinVersion, [.. Indexes.Select(static index => index.ToInfo())])
    {
        IsPreparing = IsPreparing,
        IsSettled = IsSettled,
        Progress = (Visited, Total),
        Stall = Stall,
    };
}

/// <summary>A <see cref="CollectionPage"/> in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.collections")]
internal sealed record CollectionsMessage(CollectionMessage[] Collections, string? Next)
{
    public static CollectionsMessage Of(CollectionPage page) => new([.. page.Collections.Select(CollectionMessage.Of)], page.Next);

    public CollectionPage ToPage() => new([.. Collections.Select(static collection => collection.ToStatus())], Next);
}

/// <summary>An <see cref="IndexInfo"/> in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.index-info")]
internal sealed record IndexMessage(byte[] Definition, byte Phase, ProblemMessage[] Problems)
{
    public static IndexMessage Of(IndexInfo index) => new(Encode(index.Definition), (byte)index.Phase, [.. index.Problems.Select(ProblemMessage.Of)]);

    public static byte[] Encode(IndexDefinition index) => IndexJson.Encode(writer => IndexJson.Write(writer, index));

    public static IndexDefinition Decode(byte[] json)
    {
        using var document = JsonDocument.Parse(json);
        return IndexJson.ReadDefinition(document.RootElement);
    }

    public IndexInfo ToInfo() => new(Decode(Definition), (IndexPhase)Phase, [.. Problems.Select(static problem => problem.ToProblem())]);
}

/// <summary>A <see cref="DocumentProblem"/> in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.document-problem")]
internal sealed record ProblemMessage(string Id, string Message)
{
    public static ProblemMessage Of(DocumentProblem problem) => new(problem.Id, problem.Message);

    public DocumentProblem ToProblem() => new(Id, Message);
}

/// <summary>An <see cref="IndexDifferences"/> in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.index-differences")]
internal sealed record DifferencesMessage(ProblemMessage[] Missing, ProblemMessage[] Stale, string? Cursor)
{
    public static DifferencesMessage Of(IndexDifferences page) =>
        new([.. page.Missing.Select(ProblemMessage.Of)], [.. page.Stale.Select(ProblemMessage.Of)], page.Cursor);

    public IndexDifferences ToDifferences() =>
        new([.. Missing.Select(static problem => problem.ToProblem())], [.. Stale.Select(static problem => problem.ToProblem())], Cursor);
}

/// <summary>An <see cref="IndexRefusal"/> in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.index-refusal")]
internal sealed record RefusalMessage(StoreKey Document, string Index, string Reason, StoreKey? Holder);
