using System.Collections.Concurrent;
using OrleansStore.Placement;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Routing;

/// <summary>A collection that needs an operator.</summary>
/// <param name="Keyspace">The name of its keyspace.</param>
/// <param name="Collection">Its name.</param>
/// <param name="FailedIndex">The first of its indexes that has failed; null if none has.</param>
/// <param name="Stall">Why the work on its indexes makes no progress; null if it does.</param>
internal sealed record IndexTrouble(string Keyspace, string Collection, string? FailedIndex, string? Stall);

/// <summary>The collections with a failed or stalled index whose keepers run in this process. Safe for concurrent use.</summary>
internal sealed class IndexTroubles
{
    private const string Failed = "failed";

    private readonly ConcurrentDictionary<object, IndexTrouble> _byKeeper = new();

    public IReadOnlyList<IndexTrouble> ListTroubles() => _byKeeper.IsEmpty ? []
        : [.. _byKeeper.Values.OrderBy(static each => each.Keyspace, StringComparer.Ordinal).ThenBy(static each => each.Collection, StringComparer.Ordinal)];

    /// <summary>Counts the collections by keyspace and state. The default keyspace is always included, so that a healthy store has the metric too.</summary>
    public IEnumerable<(string Keyspace, string State, int Count)> Count()
    {
        var troubles = ListTroubles().ToLookup(static each => each.Keyspace);
        foreach (var keyspace in troubles.Select(static group => group.Key).Union([Keyspace.DefaultName]))
        {
            yield return (keyspace, Failed, troubles[keyspace].Count(static each => each.FailedIndex is not null));
            yield return (keyspace, "stalled", troubles[keyspace].Count(static each => each.Stall is not null));
        }
    }

    /// <summary>Adds a warning for each keyspace and state. It names no collection, because the right to monitor does not include reading keys.</summary>
    public Readiness AddTo(Readiness readiness) => _byKeeper.IsEmpty
        ? readiness
        : new(readiness.Reasons.AddRange(Count().Where(static each => each.Count > 0).Select(static each => new ReadinessReason(
            each.State == Failed ? ReadinessCodes.IndexFailed : ReadinessCodes.IndexStalled,
            $"{each.Count} {(each.Count == 1 ? "collection has" : "collections have")} a {each.State} index. "
            + $"Run `ostore index list --keyspace {each.Keyspace}`.",
            IsBlocking: false))));

    /// <summary>Replaces the report of a keeper. Null withdraws it.</summary>
    public void Report(object keeper, IndexTrouble? trouble)
    {
        if (trouble is { FailedIndex: not null } or { Stall: not null })
        {
            _byKeeper[keeper] = trouble;
        }
        else
        {
            _byKeeper.TryRemove(keeper, out _);
        }
    }
}
