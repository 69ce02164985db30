using System.Numerics;

namespace OrleansStore.Verification.Files;

/// <summary>Searches for an order of a family's operations that agrees with their times and with the model (Wing and Gong, with a cache of states).</summary>
/// <remarks>The checker of records cannot do this, because its writes do not depend on the old value, as appends and moves do.</remarks>
internal sealed class FileOrderSearch
{
    private const int MaxSteps = 2_000_000;

    private readonly FileOperation[] _decided;
    private readonly FileOperation[] _unknown;

    // For each position of the search, the sets of unknown writes with which it has failed. It fails with any superset too, because they are all optional.
    private readonly Dictionary<(BigInteger Done, FileFamilyState State), List<BigInteger>> _failed = [];
    private (int Count, BigInteger Done, FileFamilyState State) _farthest;
    private int _steps;

    private FileOrderSearch(IReadOnlyList<FileOperation> history)
    {
        _decided = [.. history.Where(static each => each.Outcome != FileOutcome.Unknown).OrderBy(static each => each.End)];
        _unknown = [.. history.Where(static each => each.Outcome == FileOutcome.Unknown)];
    }

    /// <summary>Returns null if the history is linearizable, and otherwise the point at which the longest order ends.</summary>
    /// <param name="history">The operations, in any order.</param>
    /// <param name="isDecided">False if the search reached its limit. The result is then null.</param>
    public static string? FindViolation(IReadOnlyList<FileOperation> history, out bool isDecided)
    {
        var search = new FileOrderSearch(history);
        var isFound = search.TryComplete(0, BigInteger.Zero, BigInteger.Zero, default);
        isDecided = isFound || search._steps <= MaxSteps;
        return isFound || !isDecided ? null : search.Explain();
    }

    private static bool Has(BigInteger set, int index) => !(set >> index).IsEven;

    private bool TryComplete(int count, BigInteger done, BigInteger used, FileFamilyState state)
    {
        if (count == _decided.Length)
        {
            return true;
        }

        if (++_steps > MaxSteps || !TryVisit(done, used, state))
        {
            return false;
        }

        _farthest = count > _farthest.Count ? (count, done, state) : _farthest;
        var next = FindNext(done);
        foreach (var index in next)
        {
            if (state.Apply(_decided[index]) is { } after && TryComplete(count + 1, done | (BigInteger.One << index), used, after))
            {
                return true;
            }
        }

        for (var index = 0; index < _unknown.Length; index++)
        {
            if (_unknown[index].Begin <= _decided[next[0]].End && !Has(used, index) && state.Apply(_unknown[index]) is { } after
                && TryComplete(count, done, used | (BigInteger.One << index), after))
            {
                return true;
            }
        }

        return false;
    }

    private bool TryVisit(BigInteger done, BigInteger used, FileFamilyState state)
    {
        if (!_failed.TryGetValue((done, state), out var sets))
        {
            _failed[(done, state)] = sets = [];
        }

        if (sets.Exists(set => (set & used) == set))
        {
            return false;
        }

        sets.Add(used);
        return true;
    }

    /// <summary>Returns the open operation that ended first, and all others that had begun by then.</summary>
    private List<int> FindNext(BigInteger done)
    {
        List<int> next = [];
        for (var index = (int)BigInteger.TrailingZeroCount(~done); index < _decided.Length; index++)
        {
            if (next.Count == 0 || (_decided[index].Begin <= _decided[next[0]].End && !Has(done, index)))
            {
                next.Add(index);
            }
        }

        return next;
    }

    private string Explain()
    {
        var next = FindNext(_farthest.Done).ConvertAll(index => _decided[index]);
        var earlier = _decided.Where((_, index) => Has(_farthest.Done, index)).TakeLast(8).Concat(_unknown.Where(each => each.Begin <= next[0].End));
        return $"After {_farthest.Count} operations, {_farthest.State}. One of these must come next, but none can:{List(next)}\n"
            + $"The latest earlier operations, and writes with an unknown outcome:{List(earlier)}";

        static string List(IEnumerable<FileOperation> operations) => string.Concat(operations.Select(static each => $"\n  {each}"));
    }
}
