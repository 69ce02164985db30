using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation;

/// <summary>The seeds that CI runs.</summary>
internal static class FixedSeeds
{
    private const int First = 100_000;
    private const int Consecutive = 64;
    private const int Candidates = 4_000;

    // The features that a run needs to reach a state with this word in its name.
    private static readonly (string Word, SimFeatures Features)[] Hints =
    [
        ("indexes restored", SimFeatures.Indexes | SimFeatures.Backup),
        ("backup", SimFeatures.Backup),
        ("restore", SimFeatures.Backup),
        ("with a witness", SimFeatures.Policies | SimFeatures.LocalReads),
        ("datacenter ", SimFeatures.Datacenters | SimFeatures.FourDatacenters),
        ("silo ", SimFeatures.Silos),
        ("command ", SimFeatures.Access | SimFeatures.Maintenance),
    ];

    /// <summary>Consecutive seeds, and then each time the candidate with the most pairs of features that are still missing.</summary>
    public static IReadOnlyList<ulong> WithAllPairs { get; } = Choose();

    /// <summary>Chooses a further batch of seeds that are likely to reach some states. Without a hint these are long runs, which reach the most.</summary>
    public static ulong[] Toward(IEnumerable<string> states, int batch) =>
    [
        .. states.Select(static state => Array.Find(Hints, hint => state.Contains(hint.Word, StringComparison.OrdinalIgnoreCase)).Features)
            .Distinct()
            .SelectMany(features => features == SimFeatures.None
                ? Draw(static each => each.IsLong).Skip(4 * batch).Take(4)
                : Draw(each => each.Features.HasFlag(features)).Skip(8 * batch).Take(8))
            .Distinct(),
    ];

    private static IEnumerable<ulong> Draw(Func<SimFaults, bool> suits) =>
        Enumerable.Range(2 * First, First).Select(static seed => SimFaults.Draw((ulong)seed)).Where(suits).Select(static each => each.Seed);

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
