using System.Diagnostics;
using System.Net;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Storage.Testing.Postgres;
using Xunit.Abstractions;

namespace OrleansStore.Grains.Tests.Silos;

/// <summary>Real processes, two silos per datacenter, and <c>kill -9</c>.</summary>
[Collection(nameof(AloneCollection)), Trait("Category", "Slow")]
public sealed class PairProcessTests(ITestOutputHelper output)
{
    // The store promises half of it on a machine of its own; the gap itself is printed.
    private static readonly TimeSpan WorstGap = TimeSpan.FromSeconds(10);

    // Commonly granted between SIGTERM and SIGKILL.
    private static readonly TimeSpan ServiceManagerPatience = TimeSpan.FromSeconds(10);

    [PostgresFact, Trait("Category", "Long")]
    public async Task Silo_OfThePrimaryDatacenter_MayBeKilled_WhetherOrNotItHoldsTheLinks()
    {
        await using var processes = await PairProcesses.StartAsync();
        foreach (var isHolder in (bool[])[false, true])
        {
            var holder = processes.HolderOf(0);
            var victim = isHolder ? holder : 1 - holder;
            var survivors = processes.Clients.Where((_, i) => i != victim).ToList();
            var load = Load.Start(survivors, $"pair-{isHolder}-");
            await load.MoreAsync(300);
            load.ForgetGaps();
            await processes[victim].KillAsync();
            await load.MoreAsync(1500);
            output.WriteLine(
                $"killed one silo of two, {(isHolder ? "with" : "without")} the links: "
                + $"the longest gap of a writer was {load.LongestGap.TotalMilliseconds:0} ms");
            Assert.True(load.LongestGap < WorstGap, $"A writer waited {load.LongestGap}.");

            processes.Start(victim);
            await AwaitReadyAsync(processes[victim]);
            await load.MoreAsync(200);
            await load.StopAsync();
            await load.VerifyAsync(processes.Clients);
        }
    }

    [PostgresFact, Trait("Category", "Long")]
    public async Task Silo_EndsInTime_WhenItsDatabaseIsGone()
    {
        await using var processes = await PairProcesses.StartAsync();
        await processes.Server(0).StopAsync();
        for (var silo = 0; silo < PairProcesses.Silos; silo++)
        {
            var watch = Stopwatch.StartNew();
            Assert.Equal(0, await processes[silo].TerminateAsync());
            output.WriteLine($"a silo without its database ended after {watch.Elapsed.TotalSeconds:0.0} s");
            Assert.True(watch.Elapsed < ServiceManagerPatience, $"It took {watch.Elapsed}:\n{processes[silo].Errors}");
        }
    }

    [PostgresFact, Trait("Category", "Long")]
    public async Task Silo_WaitsForItsDatabase_WhenItStartsDuringAnOutage()
    {
        await using var processes = await PairProcesses.StartAsync();
        await processes.Server(0).StopAsync();
        await processes[0].KillAsync();

        processes.Start(0);
        await Until.TrueAsync("the silo tries again", () => processes[0].Errors.Contains("cannot start yet", StringComparison.Ordinal));
        await processes.Server(0).StartAgainAsync();

        await AwaitReadyAsync(processes[0]);
    }

    [PostgresFact]
    public async Task Silos_RunOnTheAppliedSchema_AndSayWhatToDo_WhenAPartIsMissing()
    {
        await using var processes = await PairProcesses.StartAsync();
        Assert.Equal(HttpStatusCode.Created, (await processes.Clients[0].SendAsync("PUT", "/v1/kv/shared", "42")).Status);
        Assert.Equal("42", (await processes.Clients[1].SendAsync("GET", "/v1/kv/shared")).Body);
        await processes[0].KillAsync();

        foreach (var damage in (string[])["DELETE FROM orleansstore.schema_version WHERE version > 1", "DROP TABLE orleansquery"])
        {
            await processes.ExecuteAsync(0, damage);
            processes.Start(0);

            Assert.Equal(1, await processes[0].ExitAsync());
            Assert.Contains("ostore schema apply", processes[0].Errors, StringComparison.Ordinal);
            Assert.DoesNotContain("Unhandled exception", processes[0].Errors, StringComparison.Ordinal);
        }
    }

    private async Task AwaitReadyAsync(SiloRun silo)
    {
        try
        {
            await Until.TrueAsync("the silo is ready", () => silo.Output.Contains("ready: ", StringComparison.Ordinal), seconds: 120);
        }
        finally
        {
            output.WriteLine(silo.Errors);
        }
    }
}
