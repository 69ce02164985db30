using System.Net;
using System.Text.Json;

namespace OrleansStore.Integration;

/// <summary>Scans over many buckets, after failures that leave none of them awake or no majority of them.</summary>
public abstract class ScanTests(ServerEngine engine)
{
    private const int Records = 60;

    [LinuxFact]
    public Task NoAcknowledgedWrite_IsLost_WhenAllDiedAtOnce() => KillAllAndScanAsync(string.Empty);

    [LinuxFact, Trait("Category", "Long")]
    public Task FirstScan_WakesEveryBucket_AndNoAcknowledgedWriteIsLost_WhenAllDiedAtOnce() => KillAllAndScanAsync("--buckets 1024");

    [LinuxFact]
    public async Task Survivor_StillHasAllThatItsLogHolds_WhenTheOthersAreLost_AndItWasRestarted()
    {
        await using var cluster = await engine.StartAsync();
        await FillAsync(cluster);
        await Until.TrueAsync("dc1 has every record in its log", async () => CountOf(await ScanAsync(cluster, "uncommitted")) == Records);
        await cluster.KillAllAsync();
        cluster.Wipe(1);
        cluster.Wipe(2);
        cluster.Start(0);

        await Until.TrueAsync(
            "the survivor answers",
            async () => await cluster.Clients[0].TrySendAsync("GET", "/v1/kv?consistency=uncommitted") is { Status: HttpStatusCode.OK });

        Assert.Equal(Records, CountOf(await ScanAsync(cluster, "uncommitted")));
        Assert.InRange(CountOf(await ScanAsync(cluster, "eventual")), 0, Records);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await cluster.Clients[0].SendAsync("GET", "/v1/kv", null, ("OrleansStore-Timeout", "1000"))).Status);
    }

    private async Task KillAllAndScanAsync(string flags)
    {
        await using var cluster = await engine.StartAsync(_ => flags);
        await FillAsync(cluster);
        var load = Load.Start(cluster.Clients, "all-");
        await load.MoreAsync(500);
        await cluster.KillAllAsync();
        await load.StopAsync();
        cluster.StartAll();
        await cluster.ReadyAsync();

        var scan = await cluster.Clients[0].SendAsync("GET", "/v1/kv?prefix=scan/&limit=1000");

        Assert.True(scan.Status == HttpStatusCode.OK, $"{scan}");
        Assert.Equal(Records, CountOf(scan));
        await load.VerifyAsync(cluster.Clients);
    }

    private static async Task FillAsync(ProcessGroup cluster)
    {
        for (var i = 0; i < Records; i++)
        {
            Assert.Equal(HttpStatusCode.Created, (await cluster.Clients[i % ProcessGroup.Size].SendAsync("PUT", $"/v1/kv/scan/{i}", "value")).Status);
        }
    }

    private static Task<Answer> ScanAsync(ProcessGroup cluster, string consistency) =>
        cluster.Clients[0].SendAsync("GET", $"/v1/kv?limit=1000&consistency={consistency}");

    private static int CountOf(Answer scan) => JsonElement.Parse(scan.Body).GetProperty("items").GetArrayLength();

    [Trait("Category", "Slow")]
    public sealed class OnOrleans() : ScanTests(ServerEngine.Orleans);

    [Trait("Category", "Slow"), Trait("Category", "Long")]
    public sealed class OnTheEmbeddedEngine() : ScanTests(ServerEngine.Embedded);
}
