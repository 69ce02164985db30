using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation;

/// <summary>The seeds that CI runs.</summary>
internal static class FixedSeeds
{
    private const int First = 100_000;
    private const int Consecutive = 64;
    private const int Candidates = 4_000;

    /// <summary>Consecutive seeds, and then each time the candidate with the most pairs of features that are still missing.</summary>
    public static IReadOnlyList<ulong> WithAllPairs { get; } = Choose();

    /// <summary>Batches for the states that those have missed. Each has long runs, which reach the most.</summary>
    public static IEnumerable<ulong[]> Further => Enumerable.Range(0, 16).Select(static batch => (ulong[])
    [
        .. Enumerable.Range(4 * batch, 4).Select(static each => (ulong)((2 * First) + (each * SimFaults.LongOneIn))),
        .. Enumerable.Range((3 * First) + (batch * SimFaults.LongOneIn) + 1, 16).Select(static each => (ulong)each),
    ]);

    private static List<ulong> Choose()
    {
        var candidates = Enumerable.Range(First, Candidates).Select(static seed => SimFaults.Draw((ulong)seed)).ToList();
        var chosen = candidates[..Consecutive];
        var missing = FeatureDraw.ListPermittedPairs().Except(chosen.SelectMany(static each => FeatureDraw.PairsOf(each.Features))).ToList();
        while (candidates.MaxBy(CountMissing) is { } best && CountMissing(best) > 0)
        {
            chosen.Add(best);
            missing.RemoveAll(pair => (best.Features & pair) == pair);
        }

        // The long runs begin first, so that no core is left with one at the end.
        return [.. chosen.OrderBy(static each => !each.IsLong).Select(static each => each.Seed)];

        int CountMissing(SimFaults faults) => missing.Count(pair => (faults.Features & pair) == pair);
    }
}
