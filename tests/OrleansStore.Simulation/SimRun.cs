using OrleansStore.Verification.Reports;

namespace OrleansStore.Simulation;

/// <summary>Runs one seed, and turns a violation into a test failure that says how to replay it.</summary>
internal static class SimRun
{
    public static readonly TimeSpan FaultDuration = TimeSpan.FromSeconds(30);

    /// <summary>Runs a seed to its end and returns the stopped cluster, with its checks and counts.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="edition">The workloads and faults.</param>
    /// <param name="replay">The name of the test that replays the seed.</param>
    /// <param name="faultsEnded">Called after the last fault.</param>
    public static SimCluster Check(ulong seed, SimEdition edition, string replay, Action<SimCluster>? faultsEnded = null)
    {
        using var alone = new NoContext();
        using var cluster = new SimCluster(seed, edition);
        try
        {
            cluster.Run(FaultDuration, () => faultsEnded?.Invoke(cluster));
        }
        catch (Exception e)
        {
            SaveTimeline(cluster, seed);
            var checker = (e as SimulationViolationException)?.Property is { } property ? $"{property}" : "no checker";
            Assert.Fail(
                $"seed {seed} at {cluster.World.Time}, found by {checker}: {e}\n{cluster.Describe()}\n"
                + $"replay: SIM_SEED={seed} dotnet test tests/OrleansStore.Simulation --filter {replay}");
        }

        return cluster;
    }

    /// <summary>Draws the counterexample into the folder that <c>SIM_TIMELINES</c> names, if it is set.</summary>
    private static void SaveTimeline(SimCluster cluster, ulong seed)
    {
        if (cluster.Checks.Counterexample is { } counterexample && Environment.GetEnvironmentVariable("SIM_TIMELINES") is { Length: > 0 } folder)
        {
            using var writer = new StreamWriter(Path.Combine(folder, $"seed-{seed}.html"));
            TimelinePage.Write(counterexample, $"seed {seed}", writer);
        }
    }
}
