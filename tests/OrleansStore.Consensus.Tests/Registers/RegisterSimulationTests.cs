using System.Globalization;
using OrleansStore.Consensus.Tests.Simulation;
using OrleansStore.Diagnostics;

namespace OrleansStore.Consensus.Tests.Registers;

public sealed class RegisterSimulationTests
{
    // What the runs must reach, or they test less than they seem to.
    private static readonly string[] RareStates = ["competing proposers", "crash of a proposer", "wiped disk", "lost majority",
        "lost majority that had accepted", "partition"];

    [Fact, Trait("Category", "Simulation")]
    public void Register_HasOneValueInEachEpoch_WhenEverythingFails() => RunSeeds(400);

    [Fact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public void Register_HasOneValueInEachEpoch_WhenManySeedsAreTried() => RunSeeds(3_000);

    private static void RunSeeds(int otherwise)
    {
        // A named seed is a replay: it runs alone, unless a number of seeds is given.
        var (seed, seeds) = (Environment.GetEnvironmentVariable("SIM_SEED"), Environment.GetEnvironmentVariable("SIM_SEEDS"));
        var first = string.IsNullOrEmpty(seed) ? 1 : ulong.Parse(seed, CultureInfo.InvariantCulture);
        var count = !string.IsNullOrEmpty(seeds) ? int.Parse(seeds, CultureInfo.InvariantCulture) : string.IsNullOrEmpty(seed) ? otherwise : 1;
        var (epochs, reached) = (0UL, new SortedDictionary<string, int>(StringComparer.Ordinal));
        for (var i = first; i < first + (ulong)count; i++)
        {
            var world = Run(i);
            epochs += world.Checker.Latest.Value;
            foreach (var (state, times) in world.Reached)
            {
                reached[state] = reached.GetValueOrDefault(state) + times;
            }
        }

        Assert.True(epochs > 5UL * (ulong)count, $"only {epochs} epochs in {count} runs");
        if (count >= otherwise)
        {
            Assert.All(RareStates, state => Assert.True(reached.ContainsKey(state), $"'{state}' was never reached in {count} runs"));
        }
    }

    private static RegisterWorld Run(ulong seed)
    {
        var world = new RegisterWorld(seed);
        try
        {
            world.Run();
        }
        catch (SimulationViolationException violation)
        {
            Fail(violation.Message);
        }
        catch (InvariantViolationException violation)
        {
            Fail($"found by no checker: {violation.Message}");
        }

        return world;

        void Fail(string what) => Assert.Fail(
            $"seed {seed} at {world.Time}, {what}\nreplay: SIM_SEED={seed} dotnet test tests/OrleansStore.Consensus.Tests --filter " +
            $"Register_HasOneValueInEachEpoch_WhenEverythingFails");
    }
}
