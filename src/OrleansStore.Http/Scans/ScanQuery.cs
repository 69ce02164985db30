using System.Diagnostics.CodeAnalysis;
using System.Globalization;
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
internal readonly record struct ScanQuery(ScanRange Range, byte[] Position, int Limit, bool IncludeValues, ReadLevel Level, ReadMoment Moment)
{
    private const int DefaultLimit = 100;

    // A bound may be the successor of the longest key, which is one byte longer.
    private const int MaxBoundBytes = StoreLimits.MaxKeyBytes + 1;

    private static readonly string[] Names =
    [
        "prefix", "start", "end", "limit", "cursor", "values", ConsistencyText.Parameter,
        MomentText.RevisionParameter, MomentText.TimeParameter, MomentText.DeletedParameter, ReadLevel.SeenParameter, ReadLevel.StalenessParameter
    ];

    /// <summary>Reads a query. A parameter with an empty value counts as not given.</summary>
    /// <param name="query">The query.</param>
    /// <param name="scan">The parsed query, if the result is true.</param>
    /// <param name="problem">The problem, if the result is false.</param>
    public static bool TryRead(ReadOnlySpan<char> query, out ScanQuery scan, [NotNullWhen(false)] out Problem? problem)
    {
        scan = default;
        if (!QueryParameters.TryRead(query, Names, out var parameters, out problem))
        {
            return false;
        }

        var values = ValuesOf(parameters[5]);
        var limitProblem = ReadLimit(parameters[3], out var limit);
        problem = ReadRange(parameters, out var range)
            ?? limitProblem
            ?? (values is null ? Problem.BadRequest("values must be true or false.") : null);
        if (problem is not null
            || !MomentText.TryRead(Given(parameters[7]), Given(parameters[8]), Given(parameters[9]), out var moment, out problem)
            || !ReadLevel.TryRead(Given(parameters[6]), Given(parameters[10]), Given(parameters[11]), moment.IsNow, out var level, out problem))
        {
            return false;
        }

        byte[] position = [];
        if (parameters[4] is { Length: > 0 } cursor && !ScanCursor.TryRead(cursor, range, moment, out position))
        {
            problem = Problem.BadRequest("The cursor is not one of this query. Send it with the same prefix, start, end, revision, at and deleted.");
            return false;
        }

        scan = new ScanQuery(range, position, limit, values ?? false, level, moment);
        return true;
    }

    private static string? Given(string? text) => string.IsNullOrEmpty(text) ? null : text;

    private static Problem? ReadRange(QueryParameters parameters, out ScanRange range)
    {
        var problem = KeyText.TryReadBytes(parameters[0], Names[0], StoreLimits.MaxKeyBytes, out var prefix);
        var startProblem = KeyText.TryReadBytes(parameters[1], Names[1], MaxBoundBytes, out var start);
        var endProblem = KeyText.TryReadBytes(parameters[2], Names[2], MaxBoundBytes, out var end);
        range = new ScanRange(prefix, start, end);
        return problem ?? startProblem ?? endProblem;
    }

    private static Problem? ReadLimit(string? text, out int limit)
    {
        limit = DefaultLimit;
        var isNumber = string.IsNullOrEmpty(text) || int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit);
        return isNumber && limit is >= 1 and <= ScanRequest.MaxLimit
            ? null
            : Problem.BadRequest($"limit must be a whole number in [1, {ScanRequest.MaxLimit}].");
    }

    private static bool? ValuesOf(string? text) => text switch
    {
        null or "" or "false" or "0" => false,
        "true" or "1" => true,
        _ => null,
    };
}
