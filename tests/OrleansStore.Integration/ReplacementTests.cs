using System.Diagnostics;
using System.Net;
using Xunit.Abstractions;

namespace OrleansStore.Integration;

/// <summary>
/// Three machines are replaced by empty ones under load. The only things that are waited for are the answers that operators are told to wait for.
/// </summary>
public abstract class ReplacementTests(ServerEngine engine, ITestOutputHelper output)
{
    [LinuxFact]
    public Task AllDatacenters_AreReplaced_WhenEachMayStop() => ReplaceAllAsync("/health/ok-to-stop");

    [LinuxFact, Trait("Category", "Long")]
    public Task AllDatacenters_AreReplaced_WhenThePreviousOneIsReady() => ReplaceAllAsync("/health/ready");

    private async Task ReplaceAllAsync(string question)
    {
        await using var cluster = await engine.StartAsync();
        var load = Load.Start(cluster.Clients, "replaced-");
        await load.MoreAsync(500);
        for (var victim = 0; victim < ProcessGroup.Size; victim++)
        {
            // Ready is asked of the one that was replaced last, the other question of the next one.
            var asked = cluster.Clients[question == "/health/ready" ? (victim + 2) % ProcessGroup.Size : victim];
            await Until.TrueAsync(
                $"{asked.Address}{question} is 200", async () => await asked.TrySendAsync("GET", question) is { Status: HttpStatusCode.OK }, seconds: 120);
            var watch = Stopwatch.StartNew();
            await cluster[victim].KillAsync();
            cluster.Wipe(victim);
            cluster.Start(victim);
            await Until.TrueAsync($"dc{victim + 1} is ready", cluster.Clients[victim].IsReadyAsync, seconds: 120);
            output.WriteLine($"dc{victim + 1} was ready {watch.Elapsed.TotalSeconds:0.0} s after it was killed");
        }

        await load.MoreAsync(200);
        await load.StopAsync();
        await load.VerifyAsync(cluster.Clients);
    }

    [Trait("Category", "Slow")]
    public sealed class OnOrleans(ITestOutputHelper output) : ReplacementTests(ServerEngine.Orleans, output);

    [Trait("Category", "Slow"), Trait("Category", "Long")]
    public sealed class OnTheEmbeddedEngine(ITestOutputHelper output) : ReplacementTests(ServerEngine.Embedded, output);
}
