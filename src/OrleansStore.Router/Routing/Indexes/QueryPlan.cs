using System.Buffers.Text;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;

namespace OrleansStore.Service.Routing.Indexes;

/// <summary>Turns a query into the scan of one build, and its positions into cursors.</summary>
internal sealed class QueryPlan
{
    private const int SealBytes = 8;
    private const int MaxFilterValueBytes = 1024;

    private readonly IndexQuery _query;

    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: the query does not fit the index, or is beyond a limit.</exception>
    public QueryPlan(ReadOnlyMemory<byte> collection, IndexBuild build, IndexQuery query)
    {
        _query = query;
        var (index, fixedMembers) = (build.Values, query.Equal.Length);
        Require(query.Limit is >= 1 and <= ScanRequest.MaxLimit, $"The limit of a page is from 1 to {ScanRequest.MaxLimit}.");
        Require(query.Where.Length <= IndexLimits.MaxFilters, $"A query has at most {IndexLimits.MaxFilters} filters.");
        Require(query.Range?.AnyOf.IsDefault != false, "Alternatives for a member of the index belong to 'equal'.");
        if (fixedMembers + (query.Range is null ? 0 : 1) > index.Definition.Members.Length)
        {
            throw IndexJson.Invalid($"The index '{build.Name}' is {index.Definition.Describe()}, and has no member for another condition.");
        }

        Scan = new IndexScan(IndexScanKind.Documents, collection, build.Id, index)
        {
            Ranges = [.. PrefixesOf(index, query).Select(prefix => query.Range is not { } range ? ValueRange.All with { Fixed = prefix }
                : RangeOf(range, index.Definition.Members[fixedMembers], index.IgnoresCase(fixedMembers),
                    ValueCodec.RoomAfter(prefix)) with { Fixed = prefix })],
            Filters = [.. query.Where.Select(FilterOf)],
        };
        Scan = query.Cursor is { } cursor ? Scan with { From = PositionOf(cursor) } : Scan;
        IsLookup = fixedMembers == index.Definition.Members.Length && query is { Where.IsEmpty: true, Cursor: null, Counts: false }
            && Scan.Ranges is [var only] && index.IsExclusive(only.Fixed);
        Require(IsLookup || !query.IsGuarded, "A transaction can look up only a unique index, with one value other than null for each member.");
    }

    public IndexScan Scan { get; }

    /// <summary>Whether the query asks for the one document that may have a unique value.</summary>
    public bool IsLookup { get; }

    /// <summary>Whether each document in the ranges matches exactly once, so that counting the entries is enough.</summary>
    public bool CountsEntries => Scan.Filters.IsEmpty && !Scan.Index.Definition.HasArray;

    public string CursorAt(ReadOnlySpan<byte> position) => Base64Url.EncodeToString([.. Seal(position), .. position]);

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw IndexJson.Invalid(message);
        }
    }

    private static List<byte[]> PrefixesOf(IndexValues index, IndexQuery query)
    {
        List<byte[]> prefixes = [[]];
        foreach (var (member, alternatives) in query.Equal.Index())
        {
            Require(
                (long)prefixes.Count * alternatives.Length <= IndexLimits.MaxAlternatives,
                $"A query has at most {IndexLimits.MaxAlternatives} combinations of alternatives.");
            var values = alternatives.Select(value => Encode(value, index.Definition.Members[member], index.IgnoresCase(member))).ToList();
            prefixes = [.. prefixes.SelectMany(prefix => values.Select(value => ValueCodec.Append(prefix, value)))];
        }

        // Neither the order of the alternatives nor a repetition may change a count or a cursor.
        prefixes.Sort(static (left, right) => left.AsSpan().SequenceCompareTo(right));
        return [.. prefixes.Where((prefix, i) => i == 0 || !prefix.AsSpan().SequenceEqual(prefixes[i - 1]))];
    }

    private static ValueFilter FilterOf(DocumentFilter filter)
    {
        var (member, condition) = (filter.Member with { IsRequired = false }, filter.Condition);
        var any = new ValueFilter(member, []);
        IndexJson.Validate(any.ToDefinition());
        var bounds = RangeOf(condition, member, member.IgnoresCase, MaxFilterValueBytes);
        if (condition.AnyOf.IsDefault)
        {
            return any with { Ranges = [bounds] };
        }

        Require(condition.AnyOf.Length <= IndexLimits.MaxAlternatives, $"A filter has at most {IndexLimits.MaxAlternatives} alternatives.");
        var values = condition.AnyOf.Select(value => Limit(Encode(value, member, member.IgnoresCase), member, MaxFilterValueBytes));
        return any with { Ranges = [.. values.Select(static value => new ValueRange([], [.. value, 0], [.. value, 1]))
            .Where(one => bounds.Contains(one.Start))] };
    }

    private static ValueRange RangeOf(ValueCondition condition, IndexMember member, bool ignoresCase, int room)
    {
        // A value is followed by a zero byte, which sorts before every byte of a longer value.
        List<byte[]> starts = [.. Bound(condition.AtLeast, 0), .. Bound(condition.GreaterThan, 1)];
        List<byte[]> ends = [.. Bound(condition.LessThan, 0), .. Bound(condition.AtMost, 1)];
        if (condition.StartsWith is { } text)
        {
            Require(member.Kind == ValueKind.Text, $"{member} is no text, so it has no prefixes.");
            starts.Add(Limit(ValueCodec.EncodeText(text, ignoresCase), member, room));
            ends.Add([.. starts[^1], byte.MaxValue]);
        }

        var order = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));
        return starts.Count + ends.Count == 0 ? ValueRange.All : new([], starts.Max(order) ?? [ValueCodec.ValueTag], ends.Min(order) ?? ValueRange.All.End);

        ImmutableArray<byte[]> Bound(JsonElement? value, byte last) => value is not { } given ? []
            : given.ValueKind == JsonValueKind.Null ? throw IndexJson.Invalid($"A bound of {member} cannot be null.")
            : [[.. Limit(Encode(given, member, ignoresCase), member, room), last]];
    }

    private static byte[] Encode(JsonElement value, IndexMember member, bool ignoresCase) => ValueCodec.TryEncode(value, member.Kind, ignoresCase)
        ?? throw IndexJson.Invalid($"{member} is of the kind {IndexJson.NameOf(member.Kind)}, and cannot be compared with a value of the query.");

    private static byte[] Limit(byte[] value, IndexMember member, int room) =>
        value.Length <= room ? value : throw IndexJson.Invalid($"A bound, prefix or filter of {member} has at most {room - 1} bytes in this query.");

    // The bounds are left out, because a caller may compute them from the time of each request.
    private byte[] Seal(ReadOnlySpan<byte> position) => SHA256.HashData(new FieldWriter().Bytes(Scan.Collection.Span).Text(_query.Index)
        .List(Scan.Ranges, static (writer, range) => writer.Bytes(range.Fixed)).Flag(_query.IsDescending).Bytes(position).ToArray())[..SealBytes];

    private byte[] PositionOf(string cursor) =>
        !_query.Counts && cursor.Length <= 2 * StoreLimits.MaxKeyBytes && Base64Url.IsValid(cursor)
            && Base64Url.DecodeFromChars(cursor) is { Length: > SealBytes } bytes
        && bytes.AsSpan().StartsWith(Seal(bytes.AsSpan(SealBytes)))
        && Scan.Ranges.All(range => IndexKeys.BuildPrefixBytes + range.Fixed.Length + bytes.Length - SealBytes <= StoreLimits.MaxKeyBytes)
            ? bytes[SealBytes..]
            : throw IndexJson.Invalid("The cursor is not from this query. Pass the cursor of its previous page.");
}
