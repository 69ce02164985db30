using System.Text.Json;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Datacenters.Encryption;
using OrleansStore.Datacenters.Links;
using OrleansStore.Embedded;

namespace OrleansStore.Cli.Tests;

/// <summary><c>ostore encryption</c>, through the client library and HTTP to real datacenters.</summary>
[Trait("Category", "Integration")]
public sealed class EncryptionTests : IDisposable
{
    private readonly TestFolder _folder = new();

    private string KeyFile => Path.Combine(_folder.Path, "master.key");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task NewKey_IsPrivate_AndIsNeverOverwritten()
    {
        var created = (await new Ostore().RunAsync("encryption", "new-key", KeyFile)).Ends(ExitCode.Ok);
        var key = await File.ReadAllTextAsync(KeyFile);
        var again = (await new Ostore().RunAsync("encryption", "new-key", KeyFile)).Ends(ExitCode.PreconditionFailed);
        var piped = (await new Ostore().RunAsync("encryption", "new-key", "-")).Ends(ExitCode.Ok);

        Assert.DoesNotContain(key.Trim(), created.Output + created.Errors + again.Errors, StringComparison.Ordinal);
        Assert.Equal(key, await File.ReadAllTextAsync(KeyFile));
        Assert.Equal([32, 32], [Convert.FromBase64String(key).Length, Convert.FromBase64String(piped.Output).Length]);
        Assert.NotEqual(key.Trim(), piped.Output.Trim());
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(KeyFile) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task StatusAndRotate_ActOnEachDatacenterOnce_AndNameIt()
    {
        var master = (await new Ostore().RunAsync("encryption", "new-key", KeyFile, "-o", "json")).Json.GetProperty("masterKey").GetString();
        await using var encrypted = await StartAsync("east", new EncryptionOptions { KeyFile = KeyFile });
        await using var plain = await StartAsync("west", new EncryptionOptions());
        var both = new Ostore(encrypted.Address, plain.Address);

        var status = (await both.RunAsync("encryption", "status", "--wait", "1m")).Ends(ExitCode.PreconditionFailed);
        var refused = (await new Ostore(plain.Address).RunAsync("encryption", "rotate")).Ends(ExitCode.PreconditionFailed);
        var rotated = await new Ostore(encrypted.Address, encrypted.Address).RunAsync("encryption", "rotate", "--wait", "1m", "-o", "json");

        Assert.Equal(["east: encrypted", "west: not encrypted"], status.Lines.Where(static line => !line.StartsWith(' ')));
        Assert.Contains($"master key {master}", status.Output, StringComparison.Ordinal);
        Assert.Contains("west does not encrypt its data", refused.Errors, StringComparison.Ordinal);
        var answer = rotated.Ends(ExitCode.Ok).Json;
        Assert.Equal(("east", "encrypted"), (answer.GetProperty("datacenter").GetString(), answer.GetProperty("state").GetString()));
        Assert.Equal(2, Assert.Single(answer.GetProperty("keys").EnumerateArray()).GetProperty("id").GetInt32());
    }

    [Fact]
    public async Task Wait_ExitsWithSix_IfTheDataIsNotRewrittenInTime()
    {
        await new Ostore().RunAsync("encryption", "new-key", KeyFile);
        await using var slow = await StartAsync("east", new EncryptionOptions { KeyFile = KeyFile, RewriteBytesPerSecond = 64 * 1024 });
        var ostore = new Ostore(slow.Address);
        (await ostore.RunAsync(new byte[1 << 20], CancellationToken.None, "put", "large", "--file", "-")).Ends(ExitCode.Ok);

        var result = (await ostore.RunAsync("encryption", "rotate", "--wait", "300ms", "-o", "json")).Ends(ExitCode.Unavailable);

        Assert.Equal(2, result.Json.GetProperty("keys").GetArrayLength());
        Assert.Equal("unfinished", JsonSerializer.Deserialize<JsonElement>(result.Errors).GetProperty("code").GetString());
    }

    private async Task<HostedDatacenter> StartAsync(string name, EncryptionOptions encryption)
    {
        var datacenter = await HostedDatacenter.StartAsync(new EmbeddedOptions
        {
            Datacenter = name,
            Peers = new Dictionary<string, PeerEndpoint> { [name] = new("127.0.0.1", FreePorts.Take()) },
            DataDirectory = Path.Combine(_folder.Path, "data"),
            BucketCount = 2,
            Encryption = encryption,
        });
        return datacenter;
    }
}
