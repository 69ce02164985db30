using System.Net;

namespace OrleansStore.Integration;

/// <summary>This release opens the data folders and restores the backups of release 0.3, with their files, users, and data of S3, etcd and Consul.</summary>
/// <remarks>The script that wrote the data lies beside them and checks them. It demands history and open uploads only until their lifetime ends.</remarks>
[Trait("Category", "Slow")]
public sealed class ThirdReleaseTests : IDisposable
{
    private const string Python = "python3";
    private const string PlainFacts = "three.json";
    private const string EncryptedFacts = "encrypted.json";

    private readonly TestFolder _folder = new();
    private readonly string _rootToken = AccessTokens.Create();

    // The script expects S3, etcd and Consul 30, 40 and 50 ports above HTTP.
    private readonly int _port = FreePorts.Take(50 + Cluster.Size);

    public ThirdReleaseTests()
    {
        File.WriteAllText(_folder.Child("root"), $"{TokenHash.Of(_rootToken)}\n");
        File.Copy(PathOf("test-master.key"), _folder.Child("master.key"));
        File.Copy(PathOf("test-backup.key"), _folder.Child("backup.key"));
    }

    private string Orleans => $"--gateway-port {_port + 10} --silo-port {_port + 20}";

    private string Embedded => $"--peer-port {_port + 10}";

    public void Dispose() => _folder.Dispose();

    [ReleasedDataFact(Python)]
    public async Task PlainStore_IsOpenedByBothEngines_AndGetsEncrypted()
    {
        ReleasedData.Unpack(PathOf("data-e2692fd-three.tgz"), _folder.Child("data"));
        await ServeAsync(Embedded, AssertWholeAsync);

        // A name, the content of a file in its name, and the content of two blocks, which does not compress.
        List<byte[]> samples = ["late/two-blocks"u8.ToArray()];
        await ServeAsync(Orleans, async client =>
        {
            await AssertWholeAsync(client);
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = client.Address };
            foreach (var path in (string[])["early/inline", "early/one-block", "late/one-block"])
            {
                samples.Add((await http.GetByteArrayAsync($"/v1/files/{path}"))[..32]);
            }
        });
        Assert.Equal(samples.Count, Encryption.CountFound(_folder.Child("data"), [.. samples]));

        await ServeAsync($"{Orleans} --encryption-key-file master.key", async client =>
        {
            await AwaitEncryptedAsync();
            await AssertWholeAsync(client);
        });
        Assert.Equal(0, Encryption.CountFound(_folder.Child("data"), [.. samples]));

        async Task AssertWholeAsync(StoreClient client)
        {
            await StoredDataTests.AssertReleasedRecordsAsync(client);
            await SecondReleaseContents.AssertPresentAsync(client, "consul", "etcd", "media");
            await CheckAsync(PlainFacts);
        }
    }

    [ReleasedDataFact(Python)]
    public async Task EncryptedStore_IsOpenedByBothEngines()
    {
        ReleasedData.Unpack(PathOf("data-e2692fd-encrypted.tgz"), _folder.Child("data"));
        foreach (var engine in (string[])[Orleans, Embedded])
        {
            await ServeAsync($"{engine} --encryption-key-file master.key", async _ =>
            {
                await AwaitEncryptedAsync();
                await CheckAsync(EncryptedFacts);
            });
        }
    }

    [ReleasedDataFact(Python)]
    public Task PlainBackup_IsRestored_OnOrleans() => RestorePlainAsync(Orleans);

    [ReleasedDataFact(Python), Trait("Category", "Long")]
    public Task PlainBackup_IsRestored_OnTheEmbeddedEngine() => RestorePlainAsync(Embedded);

    [ReleasedDataFact(Python), Trait("Category", "Long")]
    public Task EncryptedBackup_IsRestored_OnOrleans() => RestoreEncryptedAsync(Orleans);

    [ReleasedDataFact(Python)]
    public Task EncryptedBackup_IsRestored_OnTheEmbeddedEngine() => RestoreEncryptedAsync(Embedded);

    private static string PathOf(string name) => Path.Combine(ReleasedData.Folder, "e2692fd", name);

    private static async Task RestoreAsync(StoreClient client, string request)
    {
        var operation = await client.SendAsync("POST", "/v1/restores", request);
        Assert.True(operation.Status == HttpStatusCode.Accepted, operation.ToString());
        var path = $"/v1/backup-operations/{operation["id"]}?wait=2s";
        await Until.TrueAsync("the restore has ended", async () => (operation = await client.SendAsync("GET", path))["state"] != "running", seconds: 300);
        Assert.True(operation["state"] == "succeeded", operation.ToString());
    }

    private Task RestorePlainAsync(string engine)
    {
        ReleasedData.Unpack(PathOf("backups-e2692fd.tgz"), _folder.Child("targets"));
        return ServeAsync($"{engine} --buckets 4 --backup-target main=file:targets/plain", async client =>
        {
            // This backup is incremental, so it also needs the objects of the full one.
            await RestoreAsync(client, """{"backup":"20261228T084240Z-83ce0dc0-16"}""");
            await StoredDataTests.AssertReleasedRecordsAsync(client);
            await CheckAsync(PlainFacts, "--restored");
        });
    }

    private Task RestoreEncryptedAsync(string engine)
    {
        ReleasedData.Unpack(PathOf("backups-e2692fd.tgz"), _folder.Child("targets"));
        return ServeAsync($"{engine} --buckets 4 --access on --backup-target main=file:targets/encrypted --backup-key-file backup.key", async client =>
        {
            await RestoreAsync(client, """{"backup":"20261228T083658Z-fcff3b88-6","withCredentials":true}""");
            await CheckAsync(EncryptedFacts, "--restored");
        });
    }

    private async Task ServeAsync(string flags, Func<StoreClient, Task> use)
    {
        var fronts = $"--http-port {_port} --s3 127.0.0.1:{_port + 30} --etcd 127.0.0.1:{_port + 40} --consul 127.0.0.1:{_port + 50}";
        await using var run = new SiloRun(_folder.Path, $"--data data --root-token-file root {fronts} {flags}");
        using var client = new StoreClient((await run.ReadyAsync(Cluster.Size))[0]) { Token = _rootToken };
        await use(client);
        Assert.Equal(0, await run.TerminateAsync());
    }

    private async Task AwaitEncryptedAsync()
    {
        foreach (var port in Enumerable.Range(_port, Cluster.Size))
        {
            using var client = new StoreClient(new Uri($"http://127.0.0.1:{port}")) { Token = _rootToken };
            await Encryption.AwaitEncryptedAsync(client);
        }
    }

    private Task CheckAsync(string facts, params string[] options) => ProgramRun.SucceedAsync(
        _folder.Path,
        "env",
        [$"OSTORE_TOKEN={_rootToken}", Python, Path.Combine(ReleasedData.Folder, "third.py"), "check", $"{_port}", PathOf(facts), .. options]);
}
