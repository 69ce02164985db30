using System.Diagnostics.CodeAnalysis;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Targets;

/// <summary>The consistency requirements in the query of a read or scan.</summary>
/// <param name="Consistency">The level.</param>
/// <param name="Seen">The position that the caller has seen, which the response must include. Null if the query has none.</param>
/// <param name="MaxStaleness">How old a bounded read may be.</param>
internal readonly record struct ReadLevel(ReadConsistency Consistency, StorePosition? Seen, TimeSpan MaxStaleness)
{
    public const string SeenParameter = "after";
    public const string StalenessParameter = "max-stale";

    // Applies if the query has no max-stale parameter.
    private static readonly TimeSpan DefaultStaleness = TimeSpan.FromSeconds(5);

    /// <summary>Reads the parameters, each of which may be missing.</summary>
    /// <param name="consistency">The level. The default is linearizable, or bounded with a staleness, or eventual with a position token.</param>
    /// <param name="seen">The position tokens.</param>
    /// <param name="staleness">How old a bounded read may be.</param>
    /// <param name="isNow">Whether the read shows the current records. Reads of the past must be linearizable.</param>
    /// <param name="level">The parsed level, if the result is true.</param>
    /// <param name="problem">The problem, if the result is false.</param>
    public static bool TryRead(string? consistency, string? seen, string? staleness, bool isNow, out ReadLevel level, [NotNullWhen(false)] out Problem? problem)
    {
        level = default;
        problem = null;
        StorePosition? position = null;
        var maxStaleness = DefaultStaleness;
        if (ConsistencyText.Read(consistency ?? (staleness is not null ? "bounded" : seen is not null && isNow ? "eventual" : null)) is not { } known)
        {
            problem = Problem.BadRequest(ConsistencyText.Mistake);
        }
        else if (seen is not null && !StorePosition.TryParse(Uri.UnescapeDataString(seen), out position))
        {
            problem = Problem.BadRequest($"{SeenParameter} must be the {HeaderNames.Position} header of a response, or several separated by commas.");
        }
        else if (seen is not null && known == ReadConsistency.Uncommitted)
        {
            problem = Problem.BadRequest($"{SeenParameter} cannot be combined with consistency=uncommitted.");
        }
        else if (staleness is not null && (known != ReadConsistency.Bounded || !DurationText.TryRead(staleness, StoreLimits.MaxStaleness, out maxStaleness)))
        {
            problem = Problem.BadRequest($"{StalenessParameter} needs consistency=bounded, and must be a duration from 1ms to 24h, such as 500ms or 5s.");
        }
        else
        {
            level = new ReadLevel(known, position, known == ReadConsistency.Bounded ? maxStaleness : TimeSpan.Zero);
        }

        return problem is null;
    }
}
