using Xunit.Abstractions;

namespace OrleansStore.Integration;

/// <summary>One of three processes gets <c>kill -9</c> under load, and returns.</summary>
public sealed class KillTests(ITestOutputHelper output)
{
    // The limits allow for a machine that also builds and tests. The gaps themselves are printed.
    internal static readonly TimeSpan WorstGap = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan WorstFailover = TimeSpan.FromSeconds(10);

    // This test runs beside other suites, so its failover may take as long as any other gap.
    [LinuxFact, Trait("Category", "Integration")]
    public async Task AnyDatacenter_MayDie_AndCatchesUpOnReturn_OnTheEmbeddedEngine()
    {
        await using var cluster = await ServerEngine.Embedded.StartAsync();
        await KillAndReturnAsync(cluster, victim: 0, writesWithout: 500, WorstGap);
    }

    [LinuxTheory, Trait("Category", "Slow"), Trait("Category", "Long")]
    [InlineData(ServerEngine.Orleans)]
    [InlineData(ServerEngine.Embedded)]
    public async Task EveryDatacenter_MayDie_OneAfterTheOther(ServerEngine engine)
    {
        await using var cluster = await engine.StartAsync();
        for (var victim = 0; victim < ProcessGroup.Size; victim++)
        {
            await KillAndReturnAsync(cluster, victim, writesWithout: 1000, WorstFailover);
        }
    }

    internal static void AssertGap(Load load, TimeSpan limit, string situation, ITestOutputHelper output)
    {
        output.WriteLine($"{situation}: {load.Writes} writes, {load.Reads} reads, longest gap of a writer {load.LongestGap.TotalSeconds:0.00} s");
        Assert.True(load.LongestGap < limit, $"{situation}: a writer waited {load.LongestGap}.");
    }

    private async Task KillAndReturnAsync(ProcessGroup cluster, int victim, int writesWithout, TimeSpan worstFailover)
    {
        var load = Load.Start([.. ProcessGroup.Others(victim).Select(i => cluster.Clients[i])], $"kill-{victim}-");
        await load.MoreAsync(200);
        load.ForgetGaps();
        await cluster[victim].KillAsync();
        await load.MoreAsync(writesWithout);
        AssertGap(load, worstFailover, $"dc{victim + 1} killed", output);

        cluster.Start(victim);
        await cluster[victim].ReadyAsync(1);
        await load.MoreAsync(200);
        await load.StopAsync();
        AssertGap(load, WorstGap, $"dc{victim + 1} returned", output);
        await load.VerifyAsync(cluster.Clients);
        await load.CaughtUpAsync(cluster.Clients[victim]);
    }
}
