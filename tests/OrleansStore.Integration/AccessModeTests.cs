using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.Integration;

/// <summary>The access mode in real processes.</summary>
[Trait("Category", "Slow")]
public sealed class AccessModeTests : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly string _token = "ost_" + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));

    public AccessModeTests() =>
        File.WriteAllText(_folder.Child("root-token"), $"sha256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(_token)))}\n");

    private (string, string) Root => ("Authorization", $"Bearer {_token}");

    public void Dispose() => _folder.Dispose();

    [LinuxFact]
    public async Task NewStoreWithTheFlag_StillEnforces_AfterARestartWithoutIt()
    {
        var port = FreePorts.Take(6);
        var flags = $"--data . --buckets 2 --http-port 0 --gateway-port {port} --silo-port {port + 3} --audit-log audit.log";
        foreach (var mode in (string[])["--access on", ""])
        {
            await using var run = new SiloRun(_folder.Path, $"{flags} {mode}");
            foreach (var address in await run.ReadyAsync(3))
            {
                using var client = new StoreClient(address);
                Assert.Equal(HttpStatusCode.Unauthorized, (await client.SendAsync("PUT", "/v1/kv/a", "1")).Status);
                Assert.Equal("on", (await client.SendAsync("GET", "/v1/access/mode", null, Root))["storedMode"]);
                Assert.Contains("root-token", (await client.SendAsync("GET", "/health/ready")).Body, StringComparison.Ordinal);
            }

            Assert.Equal(0, await run.TerminateAsync());
        }

        var lines = await File.ReadAllLinesAsync(_folder.Child("audit.log"));
        Assert.Equal(6, lines.Count(static line => line.Contains("\"kind\":\"refused\"", StringComparison.Ordinal)));
        Assert.DoesNotContain(lines, line => line.Contains(_token, StringComparison.Ordinal));
    }

    [OlderReleaseFact(before: "0.3")]
    public async Task EarlierRelease_ServesNothing_OnceTheModeIsOn()
    {
        var (older, root) = (OlderReleaseFactAttribute.Program, $"--root-token-file {_folder.Child("root-token")}");
        await using var cluster = await Cluster.StartAsync(_ => "--buckets 2", older);
        Assert.Equal(HttpStatusCode.Created, (await cluster.Clients[0].SendAsync("PUT", "/v1/kv/a", "secret")).Status);
        await cluster.KillAllAsync();

        cluster.Program = SiloBinary.Path;
        cluster.Start(0, "--access on");
        Assert.Equal(2, await cluster[0].ExitAsync());
        Assert.Contains("ostore upgrade finalize", cluster[0].Errors, StringComparison.Ordinal);
        Array.ForEach([0, 1, 2], datacenter => cluster.Start(datacenter, root));
        await cluster.ReadyAsync();
        Assert.Contains("not-upgraded", (await TurnOnAsync()).Body, StringComparison.Ordinal);
        await Until.TrueAsync("it is finalized", async () => (await cluster.Clients[0].SendAsync("POST", "/v1/version/finalize")).Status == HttpStatusCode.OK);
        await Until.TrueAsync("all have the mode", async () => await TurnOnAsync() is { Status: HttpStatusCode.OK } answer && answer["pending"] == "[]");

        await cluster[2].TerminateAsync();
        cluster.Program = older;
        cluster.Start(2);
        Assert.Equal(1, await cluster[2].ExitAsync());
        Assert.Contains("Start release", cluster[2].Errors, StringComparison.Ordinal);

        cluster.Wipe(2);
        cluster.Start(2);
        var exit = cluster[2].ExitAsync();
        await Until.TrueAsync("the earlier release has given up", async () =>
        {
            var isRefused = exit.IsCompleted || cluster[2].Errors.Contains("too old", StringComparison.Ordinal);
            Assert.NotEqual("secret", (await cluster.Clients[2].TrySendAsync("GET", "/v1/kv/a"))?.Body);
            return isRefused;
        });
        await cluster[2].KillAsync();

        cluster.Wipe(2);
        cluster.Program = SiloBinary.Path;
        cluster.Start(2, $"--buckets 2 {root}");
        await Until.TrueAsync("the wiped datacenter is ready", async () =>
        {
            Assert.NotEqual("secret", (await cluster.Clients[2].TrySendAsync("GET", "/v1/kv/a"))?.Body);
            return await cluster.Clients[2].IsReadyAsync();
        });
        Assert.Equal(HttpStatusCode.Unauthorized, (await cluster.Clients[2].SendAsync("GET", "/v1/kv/a")).Status);
        Assert.Equal("secret", (await cluster.Clients[2].SendAsync("GET", "/v1/kv/a", null, Root)).Body);

        Task<Answer> TurnOnAsync() => cluster.Clients[0].SendAsync("PUT", "/v1/access/mode", """{"mode":"on"}""", Root);
    }
}
