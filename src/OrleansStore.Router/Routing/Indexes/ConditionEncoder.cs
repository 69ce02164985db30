using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Indexes;

namespace OrleansStore.Service.Routing.Indexes;

/// <summary>Turns the conditions on one member into ranges of encoded values.</summary>
/// <remarks>Its methods throw a <see cref="StoreException"/> with <see cref="ErrorCode.BadRequest"/> if a value does not fit the member.</remarks>
/// <param name="member">The member.</param>
/// <param name="isUntyped">As <see cref="DocumentFilter.IsUntyped"/>.</param>
internal sealed class ConditionEncoder(IndexMember member, bool isUntyped = false)
{
    private const int MaxFilterValueBytes = 1024;

    private static readonly Comparer<byte[]> Order = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    public byte[] Encode(JsonElement value) =>
        (isUntyped ? ValueCodec.TryEncodeWithType(value, member.IgnoresCase) : ValueCodec.TryEncode(value, member.Kind, member.IgnoresCase))
        ?? throw IndexJson.Invalid($"{member} is of the kind {IndexJson.NameOf(member.Kind)}, and cannot be compared with a value of the query.");

    /// <summary>Returns the range between the bounds of a condition, each of which may have up to <paramref name="room"/> bytes.</summary>
    public ValueRange RangeOf(ValueCondition condition, int room)
    {
        // A value is followed by a zero byte, which sorts before every byte of a longer value.
        List<byte[]> starts = [.. Bound(condition.AtLeast, 0, room), .. Bound(condition.GreaterThan, 1, room)];
        List<byte[]> ends = [.. Bound(condition.LessThan, 0, room), .. Bound(condition.AtMost, 1, room)];
        if (condition.StartsWith is { } text)
        {
            starts.Add(member.Kind == ValueKind.Text || isUntyped
                ? Limit(ValueCodec.EncodeText(text, member.IgnoresCase), room)
                : throw IndexJson.Invalid($"{member} is no text, so it has no prefixes."));
            ends.Add([.. starts[^1], byte.MaxValue]);
        }

        return starts.Concat(ends).Select(static bound => bound[0]).Distinct().ToList() switch
        {
            [] => ValueRange.All,
            [var tag] => new([], starts.Max(Order) ?? [tag], ends.Min(Order) ?? [(byte)(tag + 1)]),
            _ => throw IndexJson.Invalid($"The bounds of {member} have different types. Give it a kind, or use one type."),
        };
    }

    /// <summary>Returns a filter for the values that a condition admits, and one for those that it excludes, as far as it has such.</summary>
    public IEnumerable<ValueFilter> FiltersOf(ValueCondition condition, bool hasExactCase)
    {
        var filter = new ValueFilter(member, [], hasExactCase) { IsUntyped = isUntyped };
        IndexJson.Validate(filter.ToDefinition());
        var bounds = RangeOf(condition, MaxFilterValueBytes);
        if (!condition.AnyOf.IsDefault)
        {
            yield return filter with { Ranges = [.. RangesOf(condition.AnyOf).Where(one => bounds.Contains(one.Start))] };
        }
        else if (bounds != ValueRange.All || condition.NoneOf.IsDefault)
        {
            yield return filter with { Ranges = [bounds] };
        }

        if (!condition.NoneOf.IsDefault)
        {
            yield return filter with { Ranges = [.. RangesOf(condition.NoneOf)], IsNegated = true };
        }
    }

    private IEnumerable<ValueRange> RangesOf(ImmutableArray<JsonElement> values) => values.Length <= IndexLimits.MaxAlternatives
        ? values.Select(value => Limit(Encode(value), MaxFilterValueBytes)).Select(static value => new ValueRange([], [.. value, 0], [.. value, 1]))
        : throw IndexJson.Invalid($"A filter has at most {IndexLimits.MaxAlternatives} alternatives.");

    private ImmutableArray<byte[]> Bound(JsonElement? value, byte last, int room) => value is not { } given ? []
        : given.ValueKind == JsonValueKind.Null ? throw IndexJson.Invalid($"A bound of {member} cannot be null.")
        : [[.. Limit(Encode(given), room), last]];

    private byte[] Limit(byte[] value, int room) =>
        value.Length <= room ? value : throw IndexJson.Invalid($"A bound, prefix or filter of {member} has at most {room - 1} bytes in this query.");
}
