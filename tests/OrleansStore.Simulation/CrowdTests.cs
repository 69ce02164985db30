using Xunit.Abstractions;

namespace OrleansStore.Simulation;

public sealed class CrowdTests(ITestOutputHelper output)
{
    [Fact, Trait("Category", "Simulation")]
    public async Task WideTransactions_AreAtomicAndEnd_AtADistance()
    {
        var (covered, failures) = await SeedRange.Read(1, 4).RunAsync(CrowdRun.Check);
        output.WriteLine($"{covered} seeds");
        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
    }
}
