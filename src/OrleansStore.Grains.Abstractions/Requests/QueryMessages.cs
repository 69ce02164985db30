using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Indexes;

namespace OrleansStore.Grains.Abstractions.Requests;

/// <summary>A query of a collection, with the JSON body that HTTP carries.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.query-documents")]
internal sealed record QueryDocuments(string Name, byte[] Body, ReadTerms Terms) : RouterRequest<IndexPageMessage>;

/// <summary>The query that a client of release 0.9 sends. Each value is a JSON text.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.query-index")]
internal sealed record QueryIndex(
    string Name, string Index, string[][] Equal, ConditionMessage? Range, FilterMessage[] Where, bool IsDescending, int Limit, string? Cursor, bool Counts,
    bool IsGuarded) : RouterRequest<IndexPageMessage>
{
    public IndexQuery ToQuery() => new(Index)
    {
        Equal = [.. Equal.Select(ConditionMessage.Decode)],
        Range = Range?.ToCondition(),
        Where = [.. Where.Select(static filter => filter.ToFilter())],
        IsDescending = IsDescending,
        Limit = Limit,
        Cursor = Cursor,
        Counts = Counts,
        IsGuarded = IsGuarded,
    };
}

/// <summary>A <see cref="ValueCondition"/> in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.value-condition")]
internal sealed record ConditionMessage(string[]? AnyOf, string? GreaterThan, string? AtLeast, string? LessThan, string? AtMost, string? StartsWith)
{
    public static ImmutableArray<JsonElement> Decode(string[] values) => [.. values.Select(static value => Parse(value) ?? default)];

    public static JsonElement? Parse(string? json)
    {
        using var document = json is null ? null : JsonDocument.Parse(json);
        return document?.RootElement.Clone();
    }

    public ValueCondition ToCondition() => new()
    {
        AnyOf = AnyOf is null ? default : Decode(AnyOf),
        GreaterThan = Parse(GreaterThan),
        AtLeast = Parse(AtLeast),
        LessThan = Parse(LessThan),
        AtMost = Parse(AtMost),
        StartsWith = StartsWith,
    };
}

/// <summary>A <see cref="DocumentFilter"/> in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.document-filter")]
internal sealed record FilterMessage(string[] Path, string Kind, string? Default, int Levels, bool IgnoresCase, ConditionMessage Condition)
{
    public DocumentFilter ToFilter() => new(
        new([.. Path], IndexJson.ParseKind(Kind)) { Default = ConditionMessage.Parse(Default), Levels = Levels, IgnoresCase = IgnoresCase },
        Condition.ToCondition());
}

/// <summary>An <see cref="IndexPage"/> in messages.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.index-page")]
internal sealed record IndexPageMessage(ImmutableArray<StoreRecord> Documents, string? Cursor, long? Count, Guard? Guard)
{
    public static IndexPageMessage Of(IndexPage page) => new(page.Documents, page.Cursor, page.Count, page.Guard);

    public IndexPage ToPage() => new(Documents, Cursor) { Count = Count, Guard = Guard };
}
