namespace OrleansStore.Simulation;

/// <summary><c>infra/simulate.sh</c> with a stand-in for the simulation: what it runs, counts and says.</summary>
[Trait("Category", "Integration")]
public sealed class SimulateScriptTests
{
    private const string Right = "echo \"ran $SIM_SEED $SIM_SEEDS\" >> \"$RAN\"; echo \"$SIM_SEEDS seeds from $SIM_SEED: 300 simulated seconds, 50 operations, "
        + "1 s\"; echo '  fault Crash: 4'; echo '  get Found: 1'";

    [LinuxFact]
    public async Task Script_CoversEverySeedOnce_InBatches()
    {
        var run = await RunAsync(Right, "--seeds", "450", "--first-seed", "7", "--batch", "200");

        Assert.Equal(0, run.Exit);
        Assert.Equal(["ran 7 200", "ran 207 200", "ran 407 50"], run.Ran);
        Assert.Contains("450 seeds from 7", run.Output, StringComparison.Ordinal);
        Assert.Contains("900 simulated seconds, 150 operations, 0.2 per simulated second, 0 violations", run.Output, StringComparison.Ordinal);
        Assert.Contains("  fault Crash: 12\n  get Found: 3\n", run.Output, StringComparison.Ordinal);
    }

    [LinuxFact]
    public async Task Script_NamesTheSeedsThatFailed_AndGoesOn()
    {
        var run = await RunAsync("echo \"seed $((SIM_SEED + 1)) at 00:00:03: not linearizable\"; exit 1", "--seeds", "4", "--first-seed", "10", "--batch", "2");

        Assert.Equal(1, run.Exit);
        Assert.Contains("4 seeds from 10", run.Output, StringComparison.Ordinal);
        Assert.Contains("failed seeds: 11 13", run.Output, StringComparison.Ordinal);
        Assert.Contains("not linearizable", run.Errors, StringComparison.Ordinal);
    }

    [LinuxFact]
    public async Task Script_ContinuesFromItsState()
    {
        using var folder = new TestFolder();
        string[] arguments = ["--seeds", "4", "--first-seed", "10", "--batch", "2", "--state", folder.Child("state")];

        var failing = await RunAsync(Right + "; [ $SIM_SEED = 10 ] || { echo 'seed 12 at 00:00:03: not linearizable'; exit 1; }", arguments);
        var continued = await RunAsync(Right, arguments);

        Assert.Equal((1, 0), (failing.Exit, continued.Exit));
        Assert.Equal(["ran 14 2", "ran 16 2"], continued.Ran);
        Assert.All(
            ["8 seeds from 10", "  fault Crash: 16\n", "the last 5 seeds passed", "failed seeds: 12\n"],
            part => Assert.Contains(part, continued.Output, StringComparison.Ordinal));
    }

    // A fault that is never injected finds nothing.
    [LinuxTheory]
    [InlineData(1000, 0)]
    [InlineData(3000, 1)]
    public async Task Script_Fails_WhenSomethingWasNeverReached_InAllItsSeeds(int seeds, int exit)
    {
        const string missing = "; echo \"'a full disk' was never reached in 1000 runs\"; echo \"'fault Crash' was never reached in 1000 runs\"";

        var run = await RunAsync(Right + missing, "--seeds", $"{seeds}", "--batch", "1000");

        Assert.Equal(exit, run.Exit);
        Assert.Contains("  never reached: a full disk\n", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("never reached: fault Crash", run.Output, StringComparison.Ordinal);
    }

    [LinuxFact]
    public async Task Script_EndsWith2_WhenTheSimulationDoesNotRun() => Assert.Equal(2, (await RunAsync("echo no such project; exit 1", "--seeds", "4")).Exit);

    [LinuxFact]
    public async Task Script_EndsAfterItsTime() => Assert.Equal(0, (await RunAsync(Right, "--hours", "0")).Exit);

    [LinuxTheory]
    [InlineData("how long")]
    [InlineData("no number", "--seeds", "many")]
    [InlineData("needs a value", "--hours")]
    [InlineData("two ways", "--hours", "1", "--seeds", "1")]
    [InlineData("unknown option", "--forever", "1")]
    public async Task Script_EndsWith2AndSaysWhy_WhenArgumentsMakeNoSense(string part, params string[] arguments)
    {
        var run = await RunAsync(Right, arguments);

        Assert.Equal(2, run.Exit);
        Assert.Contains(part, run.Errors, StringComparison.Ordinal);
        Assert.Empty(run.Ran);
    }

    private static Task<ScriptRun> RunAsync(string command, params string[] arguments) =>
        ScriptRun.OfAsync("simulate.sh", "SIMULATE_COMMAND", command, arguments);
}
