using OrleansStore.Simulation;
using Xunit.Abstractions;

namespace OrleansStore.Embedded.Tests.Cuts;

[Trait("Category", "Simulation")]
public sealed class CutSimulationTests(ITestOutputHelper output)
{
    [Fact]
    public Task EveryBackup_IsAnInstant_WhenProcessesFailAndBucketsMove() => RunAsync(SeedRange.Read(2, 1));

    [Fact, Trait("Category", "Slow")]
    public Task EveryBackup_IsAnInstant_WhenMoreSeedsAreTried() => RunAsync(SeedRange.Read(100, 3));

    private async Task RunAsync(SeedRange seeds)
    {
        var (backups, withPrepared, failed, writes) = (0, 0, 0, 0);
        var (covered, failures) = await seeds.RunAsync(seed =>
        {
            using var run = new LedgerRun(seed);
            if (Record.Exception(run.Run) is { } failure)
            {
                Assert.Fail($"SIM_SEED={seed}: {failure}");
            }

            Interlocked.Add(ref backups, run.Taken.Count);
            Interlocked.Add(ref withPrepared, run.Taken.Count(static each => each.Backup.HadPrepared));
            Interlocked.Add(ref failed, run.FailedBackups);
            Interlocked.Add(ref writes, run.Writes);
        });
        output.WriteLine($"{covered} seeds, {writes} writes, {backups} backups, {withPrepared} with prepared transactions; {failed} failed or were killed");
        Assert.True(failures.Count == 0, $"{failures.Count} of {covered} seeds failed.\n{string.Join('\n', failures.Take(5))}");
        Assert.True(withPrepared > 0 || covered == 1, "No backup met a prepared transaction.");
    }
}
