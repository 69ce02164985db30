using System.Buffers.Text;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;

namespace OrleansStore.Service.Routing.Indexes;

/// <summary>Turns a query into the scan of one build, and its positions into cursors.</summary>
internal sealed class QueryPlan
{
    private const int SealBytes = 8;

    private readonly IndexQuery _query;

    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: the query does not fit the index, or is beyond a limit.</exception>
    /// <remarks>Below feature level 10, a bucket of release 0.9 may serve the scan, which knows neither negations nor untyped values.</remarks>
    public QueryPlan(ReadOnlyMemory<byte> collection, IndexBuild build, IndexQuery query, bool hasLevel10)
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
                : new ConditionEncoder(MemberOf(index, fixedMembers)).RangeOf(range, ValueCodec.RoomAfter(prefix)) with { Fixed = prefix })],
            Filters = [.. FiltersOf(index, query).SelectMany(filter =>
                new ConditionEncoder(filter.Member, filter.IsUntyped && hasLevel10).FiltersOf(filter.Condition, index.Definition.HasExactCase))],
            ReaderVersion = query.Version?.Number ?? 0,
            ReportsDoubts = true,
        };
        if (!hasLevel10 && Scan.Filters.Any(static filter => filter.IsNegated))
        {
            throw new StoreException(ErrorCode.NotUpgraded, "A query can exclude values only from feature level 10 on. Finalize the upgrade first.");
        }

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

    /// <summary>Fails the query if a filter could not decide on one of the results of its scan.</summary>
    /// <exception cref="StoreException">It could not.</exception>
    public void RequireDecided(ImmutableArray<StoreRecord> results)
    {
        foreach (var result in Scan.Filters.IsEmpty ? [] : results)
        {
            if (IndexScan.DoubtOf(result) is not var (filter, verdict))
            {
                continue;
            }

            var member = Scan.Filters[filter].Member;
            var subject = $"The document '{DocumentIds.Decode(Encoding.UTF8.GetString(IndexEntry.IdOf(result.Key.Bytes).Span))}'";
            throw verdict switch
            {
                FilterVerdict.MeetsArray => IndexJson.Invalid($"{subject} has an array in the path {member}. Add [] after its name to test its elements."),
                FilterVerdict.InvalidText => IndexJson.Invalid($"{subject} has half of a surrogate pair in {member}. Write it again with a whole text."),
                _ => new StoreException(
                    ErrorCode.PreconditionFailed,
                    $"{subject} lacks the member {member}, which its reader computes, so no filter can test it. Rewrite the documents with MigrateAsync."),
            };
        }
    }

    private static IndexMember MemberOf(IndexValues index, int member) => index.Definition.Members[member] with { IgnoresCase = index.IgnoresCase(member) };

    /// <summary>Returns the filters of a query. The values that it excludes for a member of the index become one too.</summary>
    private static ImmutableArray<DocumentFilter> FiltersOf(IndexValues index, IndexQuery query) => query.Range is { NoneOf.IsDefault: false } range
        ? query.Where.Add(new(MemberOf(index, query.Equal.Length), new() { NoneOf = range.NoneOf }))
        : query.Where;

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
            var values = alternatives.Select(new ConditionEncoder(MemberOf(index, member)).Encode).ToList();
            prefixes = [.. prefixes.SelectMany(prefix => values.Select(value => ValueCodec.Append(prefix, value)))];
        }

        // Neither the order of the alternatives nor a repetition may change a count or a cursor.
        prefixes.Sort(static (left, right) => left.AsSpan().SequenceCompareTo(right));
        return [.. prefixes.Where((prefix, i) => i == 0 || !prefix.AsSpan().SequenceEqual(prefixes[i - 1]))];
    }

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
