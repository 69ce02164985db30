using System.Net;

namespace OrleansStore.Grains.Tests.Clustering;

[Trait("Category", "Slow"), Trait("Category", "Long")]
public sealed class GrowingProcessTests
{
    private const int Keys = 24;

    [Fact]
    public async Task Datacenter_Grows_SurvivesKills_AndOutlivesItsFounder()
    {
        await using var founders = await OrleansProcesses.StartAsync(static _ => "--buckets 8");
        using var folder = new TestFolder();
        var port = FreePorts.Take(3);
        var flags = $"--datacenter dc1 --seed {founders.GatewayOf(0)} --http 127.0.0.1:{port} --silo-port {port + 1} --gateway-port {port + 2} --silo dc1-2";
        using var client = new StoreClient(new Uri($"http://127.0.0.1:{port}"));
        await AdvanceAsync(founders.Clients[0], 0);

        await using var joined = new SiloRun(folder.Path, flags);
        await joined.ReadyAsync(1);
        await Until.TrueAsync("the founder reaches a bucket grain of the new silo", async () =>
        {
            var answers = await Task.WhenAll(Enumerable.Range(0, 8).Select(bucket => founders.Clients[0].TrySendAsync("GET", $"/v1/buckets/{bucket}")));
            return answers.Any(answer => answer?.Status == HttpStatusCode.OK && answer.Body.Contains($"127.0.0.1:{port + 1}", StringComparison.Ordinal));
        });
        await AdvanceAsync(client, 1);

        await joined.KillAsync();
        await AdvanceAsync(founders.Clients[0], 2);

        await founders.KillAllAsync();
        founders.Start(1);
        founders.Start(2);
        await using var restarted = new SiloRun(folder.Path, flags);
        await AdvanceAsync(client, 3);

        founders.Start(0);
        await SucceedAsync(client, "POST", "/v1/silos/dc1/drain");
        await SucceedAsync(client, "POST", "/v1/silos/dc1/remove");

        // Every majority now needs the new silo.
        await Task.WhenAll(founders[0].KillAsync(), founders[1].KillAsync());
        await AdvanceAsync(client, 4);
    }

    /// <summary>Checks the values of the previous round, and writes those of this one.</summary>
    private static async Task AdvanceAsync(StoreClient client, int round)
    {
        for (var key = 0; key < Keys; key++)
        {
            if (round > 0)
            {
                Assert.Equal($"{key}", await SucceedAsync(client, "GET", $"/v1/kv/{round - 1}-{key}"));
            }

            await SucceedAsync(client, "PUT", $"/v1/kv/{round}-{key}", $"{key}");
        }
    }

    private static async Task<string> SucceedAsync(StoreClient client, string method, string path, string? body = null)
    {
        Answer? answer = null;
        await Until.TrueAsync(
            $"{method} {path} succeeds", async () => (answer = await client.TrySendAsync(method, path, body))?.Status < HttpStatusCode.MultipleChoices);
        return answer!.Body;
    }
}
