using System.Collections;
using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Client;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Declarations;

/// <summary>Builds a query from the values of a program. Each method throws an <see cref="ArgumentException"/> if the index cannot serve it.</summary>
internal sealed record QueryTerms(DeclaredIndex Index, IndexQuery Query)
{
    /// <summary>Whether a list of alternatives is empty, so that no document matches.</summary>
    public bool IsEmpty => Query.Equal.Any(static values => values.IsEmpty)
        || Query.Where.Any(static filter => filter.Condition.AnyOf is { IsDefault: false, IsEmpty: true });

    /// <summary>The consistency, position and timeout of its reads; null for the defaults.</summary>
    public ReadOptions? Options { get; init; }

    private ValueCondition Range => Query.Range ?? new();

    private DeclaredMember Next => Query.Equal.Length < Index.Members.Length
        ? Index.Members[Query.Equal.Length]
        : throw new ArgumentException($"The index '{Query.Index}' is {Index.Definition.Describe()}, and has no member for another condition.");

    public static ImmutableArray<JsonElement> Alternatives(DeclaredMember member, IEnumerable<object?> values) =>
        values.Take(IndexLimits.MaxAlternatives + 1).Select(member.Encode).ToImmutableArray() is { Length: <= IndexLimits.MaxAlternatives } all
            ? all
            : throw new ArgumentException($"A query has at most {IndexLimits.MaxAlternatives} alternatives.", nameof(values));

    public static string? PrefixOf(DeclaredMember member, string? text) => text is null || member.Member.Kind == ValueKind.Text
        ? text
        : throw new ArgumentException($"A prefix needs a member of the kind Text. {member.Member} is of the kind {member.Member.Kind}.");

    public QueryTerms Equal(object? value) => WithEqual([value]);

    // A list of numbers is no array of objects, so it arrives as the only argument.
    public static IEnumerable<object?> Flatten(DeclaredMember member, object?[] values) =>
        values is [IEnumerable list] && !member.Values.IsValue(list) ? list.Cast<object?>() : values;

    public QueryTerms AnyOf(object?[] values) => WithEqual(Flatten(Next, values));

    public QueryTerms NoneOf(object?[] values) => Range.NoneOf.IsDefault
        ? With(Range with { NoneOf = Alternatives(Next, Flatten(Next, values)) })
        : throw new ArgumentException("A query excludes values of a member once. List them all in one NoneOf.");

    public QueryTerms Above(object value, bool isInclusive) => Bound(Range.AtLeast ?? Range.GreaterThan, value) is var bound && isInclusive
        ? With(Range with { AtLeast = bound })
        : With(Range with { GreaterThan = bound });

    public QueryTerms Below(object value, bool isInclusive) => Bound(Range.AtMost ?? Range.LessThan, value) is var bound && isInclusive
        ? With(Range with { AtMost = bound })
        : With(Range with { LessThan = bound });

    public QueryTerms StartsWith(string text) =>
        Range.StartsWith is null ? With(Range with { StartsWith = PrefixOf(Next, text) }) : throw new ArgumentException("A query has at most one prefix.");

    public QueryTerms Where(DocumentFilter filter) => Query.Where.Length < IndexLimits.MaxFilters
        ? this with { Query = Query with { Where = Query.Where.Add(filter) } }
        : throw new ArgumentException($"A query has at most {IndexLimits.MaxFilters} filters.");

    private QueryTerms WithEqual(IEnumerable<object?> values) => Query.Range is null
        ? this with { Query = Query with { Equal = Query.Equal.Add(Alternatives(Next, values)) } }
        : throw new ArgumentException("Equal and AnyOf must come before a range or a prefix, because an index sorts by one member after another.");

    private QueryTerms With(ValueCondition range) => this with { Query = Query with { Range = range } };

    private JsonElement Bound(JsonElement? earlier, object value) => earlier is null
        ? Next.Encode(value ?? throw new ArgumentNullException(nameof(value)))
        : throw new ArgumentException("A query has at most one lower and one upper bound.");
}
