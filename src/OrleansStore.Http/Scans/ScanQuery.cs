using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Scans;

/// <summary>The query of a scan.</summary>
/// <param name="Range">The keys asked for.</param>
/// <param name="Position">The key at which to continue; empty for the start of the range.</param>
/// <param name="Limit">The most records of a page.</param>
/// <param name="IncludeValues">Whether values are wanted.</param>
/// <param name="Level">The consistency level of the page.</param>
/// <param name="Moment">The moment that it shows.</param>
internal readonly record struct ScanQuery(KeyBounds Range, byte[] Position, int Limit, bool IncludeValues, ReadLevel Level, ReadMoment Moment)
{
    private static readonly string[] Names =
    [
        "prefix", "start", "end", "limit", "cursor", "values", ConsistencyText.Parameter,
        MomentText.RevisionParameter, MomentText.TimeParameter, MomentText.DeletedParameter, ReadLevel.SeenParameter, ReadLevel.StalenessParameter, "order"
    ];

    public bool IsDescending { get; init; }

    /// <summary>Reads a query. A parameter with an empty value counts as not given.</summary>
    /// <exception cref="ProblemException">A parameter is invalid.</exception>
    public static ScanQuery Read(Exchange exchange)
    {
        var query = exchange.ReadQuery(Names);
        var range = KeyBounds.Read(query[0], query[1], query[2]);
        var limit = query.Limit(3);
        var values = query.Flag(5, Names[5]) ?? false;
        if (!MomentText.TryRead(query.NonEmpty(7), query.NonEmpty(8), query.NonEmpty(9), out var moment, out var problem)
            || !ReadLevel.TryRead(query.NonEmpty(6), query.NonEmpty(10), query.NonEmpty(11), moment.IsNow, out var level, out problem))
        {
            throw new ProblemException(problem);
        }

        var isDescending = query.NonEmpty(12) switch
        {
            null or "ascending" => false,
            "descending" => true,
            _ => throw ProblemException.BadRequest("order must be ascending or descending."),
        };

        byte[] position = [];
        return query.NonEmpty(4) is not { } cursor || ScanCursor.TryRead(cursor, range, moment, out position, isDescending: isDescending)
            ? new ScanQuery(range, position, limit, values, level, moment) { IsDescending = isDescending }
            : throw ProblemException.BadRequest(
                "The cursor belongs to another query. Send it with the same prefix, start, end, order, revision, at and deleted.");
    }
}
