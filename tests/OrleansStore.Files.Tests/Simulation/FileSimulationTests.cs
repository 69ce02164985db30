using OrleansStore.Simulation;
using OrleansStore.Verification.Files;
using Xunit.Abstractions;

namespace OrleansStore.Files.Tests.Simulation;

[Trait("Category", "Simulation"), Trait("Category", "Slow")]
public sealed class FileSimulationTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Files_KeepTheirPromises_WhenEverythingFails()
    {
        var (seeds, operations) = (SeedRange.Read(first: 2, count: 3), 0);

        var (covered, failures) = await seeds.RunAsync(seed => { Interlocked.Add(ref operations, Run(seed).Verdict.Operations); });

        output.WriteLine($"{covered} seeds from {seeds.First}: {operations} operations, {failures.Count} seeds failed");
        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
    }

    [Fact]
    public void Run_FollowsFromItsSeed() => Assert.Equal(Run(1).Hash, Run(1).Hash);

    private static (FileVerdict Verdict, ulong Hash) Run(ulong seed)
    {
        using var simulation = new FileSimulation(seed);
        FileVerdict? verdict = null;
        var failure = Record.Exception(() => verdict = simulation.Run());
        var problem = failure is not null ? $"{failure}"
            : verdict!.Violations.Count > 0 ? string.Join('\n', verdict.Violations)
            : verdict.Undecided > 0 || verdict.Operations < 100 ? $"The run proves too little: {verdict}"
            : null;
        if (problem is not null)
        {
            Assert.Fail($"seed {seed} {simulation.Describe()}\n{problem}\nreplay: SIM_SEED={seed} dotnet test tests/OrleansStore.Files.Tests "
                + $"--settings slow.runsettings --filter {nameof(Files_KeepTheirPromises_WhenEverythingFails)}");
        }

        return (verdict!, simulation.EventHash);
    }
}
