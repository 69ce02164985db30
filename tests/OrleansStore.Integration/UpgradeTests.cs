using System.Net;
using System.Text.Json.Nodes;
using Xunit.Abstractions;

namespace OrleansStore.Integration;

/// <summary>Processes of an earlier release are upgraded one after the other under load, go back, and are upgraded again.</summary>
[Trait("Category", "Slow")]
public sealed class UpgradeTests(ITestOutputHelper output)
{
    [OlderReleaseFact]
    public async Task EarlierRelease_IsUpgradedForthAndBackWithoutLoss_OnOrleans()
    {
        await using var cluster = await OrleansProcesses.StartAsync(program: OlderReleaseFactAttribute.Program);
        await UpgradeAsync(cluster);
    }

    [OlderReleaseFact, Trait("Category", "Long")]
    public async Task EarlierRelease_IsUpgradedForthAndBackWithoutLoss_OnTheEmbeddedEngine()
    {
        await using var cluster = await Cluster.StartAsync(program: OlderReleaseFactAttribute.Program);
        await UpgradeAsync(cluster);
    }

    // The earlier release is not finalized, and has peers at a level that this one no longer runs.
    [OlderReleaseFact, Trait("Category", "Long")]
    public async Task EarlierRelease_IsUpgradedForthAndBackWithoutLoss_WhileItsDataHasTheLevelOfRelease02()
    {
        await using var cluster = await Cluster.StartAsync(
            program: OlderReleaseFactAttribute.Program, archive: ReleasedData.PathOf("aa8c726", "data-aa8c726-three.tgz"));
        await UpgradeAsync(cluster);
        await SecondReleaseContents.AssertPresentAsync(cluster.Clients[2]);
    }

    private async Task UpgradeAsync(ProcessGroup cluster)
    {
        var older = cluster.Program;
        var before = await cluster.Clients[0].SendAsync("GET", "/v1/version");
        var load = Load.Start(cluster.Clients, "upgraded-");
        await load.MoreAsync(300);
        (int Datacenter, string Program)[] steps = [(0, SiloBinary.Path), (1, SiloBinary.Path), (0, older), (2, SiloBinary.Path), (0, SiloBinary.Path)];
        foreach (var (datacenter, program) in steps)
        {
            await RestartAsync(cluster, datacenter, program);
            await load.MoreAsync(300);
        }

        var pending = await cluster.Clients[0].SendAsync("GET", "/v1/version");
        if (before.Status == HttpStatusCode.OK && before["newestLevel"] == pending["newestLevel"])
        {
            // Both releases write the same format, so the way back stays open.
            await RestartAsync(cluster, 2, older);
        }
        else
        {
            await FinalizeAsync(cluster, load, pending, older);
        }

        await load.MoreAsync(300);
        await load.StopAsync();
        await load.VerifyAsync(cluster.Clients);
    }

    private async Task FinalizeAsync(ProcessGroup cluster, Load load, Answer pending, string older)
    {
        Assert.Equal("True", pending["canGoBack"]);
        Assert.NotEqual(pending["newestLevel"], pending["formatLevel"]);
        await Until.TrueAsync(
            "dc2 knows that all run the new release",
            async () => await cluster.Clients[1].SendAsync("GET", "/v1/version") is { Status: HttpStatusCode.OK } version
                && JsonNode.Parse(version.Body)!["waitsFor"] is null);
        var finished = await cluster.Clients[1].SendAsync("POST", "/v1/version/finalize");
        Assert.Equal((HttpStatusCode.OK, "False"), (finished.Status, finished["canGoBack"]));
        await load.MoreAsync(300);

        // Now the earlier release has to refuse the data, and to leave them as they are.
        await cluster[2].TerminateAsync();
        cluster.Program = older;
        cluster.Start(2);
        Assert.NotEqual(0, await cluster[2].ExitAsync());
        output.WriteLine(cluster[2].Errors);
        Assert.Matches("formation.bin( has format version 2| says that these data need feature level|, the data needs feature level)", cluster[2].Errors);
        cluster.Program = SiloBinary.Path;
        cluster.Start(2);
        await Until.TrueAsync("dc3 is ready", cluster.Clients[2].IsReadyAsync, seconds: 120);
    }

    private static async Task RestartAsync(ProcessGroup cluster, int datacenter, string program)
    {
        await Until.TrueAsync(
            "the others are ready",
            async () => (await Task.WhenAll(cluster.Clients.Select(client => client.IsReadyAsync()))).All(isReady => isReady),
            seconds: 120);
        await cluster[datacenter].TerminateAsync();
        cluster.Program = program;
        cluster.Start(datacenter);
        await Until.TrueAsync($"dc{datacenter + 1} is ready", cluster.Clients[datacenter].IsReadyAsync, seconds: 120);
    }
}
