using System.Collections.Concurrent;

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
    private readonly ConcurrentDictionary<object, IndexTrouble> _byKeeper = new();

    public IReadOnlyList<IndexTrouble> ListTroubles() => _byKeeper.IsEmpty ? []
        : [.. _byKeeper.Values.OrderBy(static each => each.Keyspace, StringComparer.Ordinal).ThenBy(static each => each.Collection, StringComparer.Ordinal)];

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
