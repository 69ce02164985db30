using System.Diagnostics;
using System.Net;
using Xunit.Abstractions;

namespace OrleansStore.Integration;

/// <summary>Three processes under load while one of them hangs or comes back with nothing, or two die.</summary>
public abstract class FailureTests(ServerEngine engine, ITestOutputHelper output)
{
    [LinuxFact]
    public async Task AnyDatacenter_MayHang_AndCatchesUpOnReturn()
    {
        const int Victim = 1;
        await using var cluster = await engine.StartAsync();
        var load = Load.Start([.. ProcessGroup.Others(Victim).Select(i => cluster.Clients[i])], "hang-");
        await load.MoreAsync(200);
        load.ForgetGaps();
        cluster[Victim].Suspend();
        await load.MoreAsync(1000);
        cluster[Victim].Resume();
        await load.MoreAsync(200);
        await load.StopAsync();
        KillTests.AssertGap(load, KillTests.WorstGap, $"dc{Victim + 1} suspended", output);
        await load.VerifyAsync(cluster.Clients);
        await load.CaughtUpAsync(cluster.Clients[Victim]);
    }

    [LinuxFact]
    public async Task WipedDatacenter_JoinsAnew_AndCarriesItsPart()
    {
        await using var cluster = await engine.StartAsync();
        var load = Load.Start(cluster.Clients, "wiped-");
        await load.MoreAsync(300);
        await load.StopAsync();
        await cluster[1].KillAsync();
        cluster.Wipe(1);

        cluster.Start(1);
        await cluster[1].ReadyAsync(1);
        await Until.TrueAsync("dc2 has joined", () => cluster[1].Errors.Contains("has joined", StringComparison.Ordinal), seconds: 60);
        await load.CaughtUpAsync(cluster.Clients[1]);
        await load.VerifyAsync(cluster.Clients);
        await cluster[0].KillAsync();

        // Every quorum that is left needs the copies that joined.
        await load.VerifyAsync([cluster.Clients[1], cluster.Clients[2]]);
        Assert.Equal(HttpStatusCode.Created, (await cluster.Clients[1].SendAsync("PUT", "/v1/kv/after", "1", ("OrleansStore-Timeout", "20000"))).Status);
    }

    [LinuxFact]
    public async Task Minority_AcknowledgesNothing_AndServesNoLinearizableRead()
    {
        await using var cluster = await engine.StartAsync();
        var load = Load.Start(cluster.Clients, "minority-");
        await load.MoreAsync(300);
        await load.StopAsync();
        await load.CaughtUpAsync(cluster.Clients[2]);
        await Task.WhenAll(cluster[0].KillAsync(), cluster[1].KillAsync());

        // Leases of the dead end first; from then on, and for longer than an election takes, nothing may be served.
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < TimeSpan.FromSeconds(4))
        {
            var put = await cluster.Clients[2].SendAsync("PUT", "/v1/kv/minority-0", "1000000", ("OrleansStore-Timeout", "800"));
            Assert.True(put.Status is HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout, $"The minority answered a write with {put}.");
            var began = watch.Elapsed;
            var get = await cluster.Clients[2].SendAsync("GET", "/v1/kv/minority-1", null, ("OrleansStore-Timeout", "800"));
            Assert.True(
                get.Status is HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout || began < TimeSpan.FromSeconds(1),
                $"The minority answered a read with {get}.");
        }

        await load.CaughtUpAsync(cluster.Clients[2]);
        cluster.Start(0);
        await cluster[0].ReadyAsync(1);
        Assert.Equal(HttpStatusCode.Created, (await cluster.Clients[2].SendAsync("PUT", "/v1/kv/majority", "1", ("OrleansStore-Timeout", "20000"))).Status);
    }

    [Trait("Category", "Slow")]
    public sealed class OnOrleans(ITestOutputHelper output) : FailureTests(ServerEngine.Orleans, output);

    [Trait("Category", "Slow"), Trait("Category", "Long")]
    public sealed class OnTheEmbeddedEngine(ITestOutputHelper output) : FailureTests(ServerEngine.Embedded, output);
}
