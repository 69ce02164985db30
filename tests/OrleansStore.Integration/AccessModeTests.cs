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
}
