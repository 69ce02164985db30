using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Indexes;

/// <summary>The result of a filter for one document. The values are part of the wire format.</summary>
internal enum FilterVerdict : byte
{
    Accepted = 1,
    Rejected = 2,

    /// <summary>The document lacks the member, and the program that reads it may compute a value.</summary>
    LacksMember = 3,

    /// <summary>The document has an array where the path has no <c>[]</c>.</summary>
    MeetsArray = 4,

    /// <summary>The member is a text with half of a surrogate pair, which earlier releases stored.</summary>
    InvalidText = 5,
}

/// <summary>Accepts the documents in which a member has a value in one of the ranges. Safe for concurrent use.</summary>
/// <param name="Member">The member.</param>
/// <param name="Ranges">The encoded values.</param>
/// <param name="HasExactCase">As <see cref="IndexDefinition.HasExactCase"/>.</param>
internal sealed record ValueFilter(IndexMember Member, ImmutableArray<ValueRange> Ranges, bool HasExactCase = false)
{
    private readonly IndexRows _rows = new([Member with { IsRequired = false }], HasExactCase);

    /// <summary>Whether it accepts the other documents instead.</summary>
    public bool IsNegated { get; init; }

    /// <summary>As <see cref="DocumentFilter.IsUntyped"/>.</summary>
    public bool IsUntyped { get; init; }

    /// <summary>Tests a document.</summary>
    /// <param name="document">The document.</param>
    /// <param name="isOlder">Whether the reader upgrades the document, so that the default of the member does not apply.</param>
    public FilterVerdict Test(JsonElement document, bool isOlder)
    {
        var (isFound, isDoubtful) = (false, false);
        var problem = _rows.Visit(document, row =>
        {
            var value = TryEncode(row[0]);
            isFound = value is not null && Contains([.. value, 0]);
            isDoubtful |= value is null;
            return !isFound;
        });

        if ((isOlder || Member.IsRequired || (!isFound && (isDoubtful || problem is not null))) && FindDoubt(document, 0, isOlder) is { } doubt)
        {
            return doubt;
        }

        return isFound == IsNegated ? FilterVerdict.Rejected : FilterVerdict.Accepted;
    }

    /// <summary>Encodes a value of a document or of a condition. Returns null if it is of another kind.</summary>
    public byte[]? TryEncode(JsonElement value) =>
        IsUntyped ? ValueCodec.TryEncodeWithType(value, Member.IgnoresCase) : ValueCodec.TryEncode(value, Member.Kind, Member.IgnoresCase);

    /// <summary>Returns an index of the member, which is how a filter is validated and sent.</summary>
    public IndexDefinition ToDefinition() => new("where", [Member], IsUnique: false, IgnoresCase: false) { HasExactCase = HasExactCase };

    private bool Contains(byte[] value) => Ranges.Any(range => range.Contains(value));

    /// <summary>Follows the path from one of its names on. Returns the reason why the filter cannot decide; null if it can.</summary>
    private FilterVerdict? FindDoubt(JsonElement value, int depth, bool isOlder)
    {
        var name = depth < Member.Path.Length ? Member.Path[depth] : null;
        return value.ValueKind switch
        {
            JsonValueKind.Undefined when isOlder || (Member.IsRequired && Member.Path.Length - depth < Member.Levels) => FilterVerdict.LacksMember,
            JsonValueKind.Array when name != IndexMember.Elements => FilterVerdict.MeetsArray,
            JsonValueKind.Array => value.EnumerateArray().Select(each => FindDoubt(each, depth + 1, isOlder)).FirstOrDefault(static each => each is not null),
            JsonValueKind.Object when name is not (null or IndexMember.Elements) => FindDoubt(DocumentJson.Find(value, name, HasExactCase), depth + 1, isOlder),
            JsonValueKind.String when name is null && DocumentJson.TryGetText(value) is null => FilterVerdict.InvalidText,
            _ => null,
        };
    }
}
