using static OrleansStore.Simulation.Cluster.SimFeatures;

namespace OrleansStore.Simulation.Cluster;

/// <summary>Draws the features of a run independently of each other, except for the combinations that are listed here with their reasons.</summary>
internal static class FeatureDraw
{
    public static readonly SimFeatures[] All = Enum.GetValues<SimFeatures>()[1..];

    private const SimFeatures Sizes = OneDatacenter | TwoDatacenters | FourDatacenters | FiveDatacenters;
    private const SimFeatures WrongClocks = ClockDaysOff | ClocksFastAtFirst | DriftBeyondBound;

    private static readonly (SimFeatures Feature, SimFeatures Needs)[] Needs =
    [
        (LocalReads, Distant), (LargeValues, Bulk), (FewVoters, Policies), (WrongClocks | ShortRetention, ClocksDiffer),
    ];

    private static readonly (SimFeatures These, SimFeatures Those)[] Conflicts =
    [
        // Each is one choice among several.
        (Sizes, Sizes),
        (WrongClocks | ShortRetention, WrongClocks | ShortRetention),

        // Its restarts run beside the basic clients only.
        (Upgrades, SimFeatures.Files | SimFeatures.Backup | Encryption | Access | SimFeatures.Http | Policies | Tenants | Abandonment
            | Splits | LocalReads | Locks | Leases | Transactions | Sessions | Bulk | Silos | SimFeatures.Datacenters | Maintenance | SmallDisks
            | SimFeatures.Indexes | SimFeatures.Jobs),

        // The checks of these features rely on leases, and on clocks that are less than a minute apart.
        (WrongClocks, SimFeatures.Files | SimFeatures.Backup | Access | SimFeatures.Http | Bulk),
        (DriftBeyondBound, LocalReads),

        // Only a majority of other clocks can show that one clock is wrong.
        (ClockDaysOff, OneDatacenter | TwoDatacenters),

        // The client library repeats a write for longer than such a bucket remembers it.
        (ShortRetention, SimFeatures.Http),

        // That workload bounds a time by the wall clocks, and makes each datacenter the primary in turn.
        (Abandonment, ClocksDiffer | Policies),
    ];

    /// <summary>Draws a set. A long run has many features, and a short one few.</summary>
    public static SimFeatures Draw(SplitMix64 random, ulong seed, bool isLong)
    {
        var drawn = None;
        foreach (var feature in All.Where(static each => each is not (SimFeatures.Indexes or SimFeatures.Jobs)).OrderBy(_ => random.NextUInt64()).ToList())
        {
            if (random.Next(100) < PercentOf(feature, isLong) && IsPermitted(drawn | feature))
            {
                drawn = Complete(drawn | feature);
            }
        }

        // These take no random number, so that the seeds that are tests of their own keep their runs.
        var layers = (seed % 13 is 2 or 5 or 7 ? SimFeatures.Indexes : None) | (seed % 13 is 4 or 5 or 9 ? SimFeatures.Jobs : None);
        return IsPermitted(drawn | layers) ? drawn | layers : drawn;
    }

    /// <summary>Lists the pairs of features in a set.</summary>
    public static IEnumerable<SimFeatures> PairsOf(SimFeatures set) =>
        from first in All where set.HasFlag(first) from second in All where second > first && set.HasFlag(second) select first | second;

    /// <summary>Lists the pairs that a run may have.</summary>
    public static IEnumerable<SimFeatures> ListPermittedPairs() => PairsOf(~None).Where(IsPermitted);

    private static bool IsPermitted(SimFeatures set) => !PairsOf(Complete(set)).Any(static pair =>
        Array.Exists(Conflicts, conflict => (pair & conflict.These) != 0 && (pair & conflict.Those) != 0 && (conflict.These | conflict.Those).HasFlag(pair)));

    private static SimFeatures Complete(SimFeatures set) => Needs.Aggregate(set, static (all, each) => (all & each.Feature) != 0 ? all | each.Needs : all);

    private static int PercentOf(SimFeatures feature, bool isLong) => feature switch
    {
        Locks or Leases or Transactions or Sessions => isLong ? 85 : 20,
        SimFeatures.Tables => 60,
        Silos or Splits => isLong ? 35 : 55,
        SmallDisks or FewVoters or Bulk when !isLong => 30,
        Policies or SimFeatures.Datacenters or Distant or ClocksDiffer or EarlyUnload => 25,
        SimFeatures.Files or SimFeatures.Backup or SimFeatures.Http or Access or Abandonment or LocalReads or Tenants => isLong ? 28 : 5,
        Upgrades or ClockDaysOff or ClocksFastAtFirst or DriftBeyondBound or ShortRetention => 6,
        LargeValues or FourDatacenters or FiveDatacenters or OneDatacenter or TwoDatacenters => 10,
        _ => 16,
    };
}
