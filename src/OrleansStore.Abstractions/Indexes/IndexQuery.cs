using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Indexes;

/// <summary>Conditions on one value. All that are given must hold. Bounds and prefixes exclude null.</summary>
internal sealed record ValueCondition
{
    /// <summary>The value must be one of these, which may include a JSON null. The default value of the array means any.</summary>
    public ImmutableArray<JsonElement> AnyOf { get; init; }

    /// <summary>The value must be none of these, and in an array no element may be. The default value of the array excludes nothing.</summary>
    public ImmutableArray<JsonElement> NoneOf { get; init; }

    public JsonElement? GreaterThan { get; init; }

    public JsonElement? AtLeast { get; init; }

    public JsonElement? LessThan { get; init; }

    public JsonElement? AtMost { get; init; }

    public string? StartsWith { get; init; }
}

/// <summary>A condition on a member that the index need not have. For an array, one element must meet it. Values of another kind do not.</summary>
/// <remarks>If the member is required, a document that lacks it fails the query.</remarks>
internal sealed record DocumentFilter(IndexMember Member, ValueCondition Condition)
{
    /// <summary>Whether the caller has named no kind. Each value of the condition then matches only values of its own JSON type.</summary>
    public bool IsUntyped { get; init; }
}

/// <summary>A query of one index.</summary>
/// <param name="Index">The name of the index.</param>
internal sealed record IndexQuery(string Index)
{
    /// <summary>The alternatives for each leading member. Results are sorted by the following members, and then by id.</summary>
    public ImmutableArray<ImmutableArray<JsonElement>> Equal { get; init; } = [];

    /// <summary>Bounds, a prefix or excluded values for the next member, without <see cref="ValueCondition.AnyOf"/>; null for none.</summary>
    public ValueCondition? Range { get; init; }

    public ImmutableArray<DocumentFilter> Where { get; init; } = [];

    public bool IsDescending { get; init; }

    /// <summary>The most documents, up to <see cref="ScanRequest.MaxLimit"/>. A page may have fewer, or none, and still not be the last.</summary>
    public int Limit { get; init; } = 100;

    /// <summary>The cursor of the previous page. It binds the collection, index, equal values and direction, but not the bounds or filters.</summary>
    public string? Cursor { get; init; }

    /// <summary>Whether the matches are only counted.</summary>
    public bool Counts { get; init; }

    /// <summary>Whether a lookup of one value of a unique index returns <see cref="IndexPage.Guard"/>. Any other query is refused.</summary>
    public bool IsGuarded { get; init; }

    /// <summary>The version of the caller; null for none. The query fails while the collection has a document of an incompatible one.</summary>
    public DocumentVersion? Version { get; init; }
}

/// <summary>The result of an <see cref="IndexQuery"/>.</summary>
/// <param name="Documents">The records, with their whole keys.</param>
/// <param name="Cursor">Continues the query; null at the end.</param>
internal sealed record IndexPage(ImmutableArray<StoreRecord> Documents, string? Cursor)
{
    /// <summary>The number of matches, if the query counts them.</summary>
    public long? Count { get; init; }

    /// <summary>Holds while the result of a guarded lookup is unchanged: the document has its revision, or no other write has the value.</summary>
    public Guard? Guard { get; init; }
}

/// <summary>One page of the comparison of a ready index with the documents.</summary>
/// <param name="Missing">Documents that lack an entry.</param>
/// <param name="Stale">Entries that their document does not have.</param>
/// <param name="Cursor">Continues the comparison; null at the end.</param>
internal sealed record IndexDifferences(ImmutableArray<DocumentProblem> Missing, ImmutableArray<DocumentProblem> Stale, string? Cursor);
