using System.IO.Compression;
using System.Net;
using System.Text.Json.Nodes;

namespace OrleansStore.Integration;

/// <summary>Runs this release on the data folders or backups of an earlier one, and checks them with the scripts that wrote them.</summary>
/// <remarks>The scripts lie beside the data. They demand history and open uploads only until their lifetime ends.</remarks>
internal sealed class ReleasedStore : IDisposable
{
    public const string Python = "python3";
    public const string FakeTime = "faketime";

    private readonly TestFolder _folder = new();
    private readonly string _rootToken = AccessTokens.Create();
    private readonly string _release;

    // The scripts expect S3, etcd and Consul 30, 40 and 50 ports above HTTP.
    private readonly int _port = FreePorts.Take(50 + (2 * Cluster.Size));

    private (string Name, string Value)[] _clock = [];

    public ReleasedStore(string release)
    {
        _release = release;
        File.WriteAllText(_folder.Child("root"), $"{TokenHash.Of(_rootToken)}\n");
        foreach (var key in ((string[])["master.key", "backup.key"]).Where(name => File.Exists(PathOf($"test-{name}"))))
        {
            File.Copy(PathOf($"test-{key}"), _folder.Child(key));
        }

        if (!File.Exists(_folder.Child("master.key")))
        {
            // A plain store can be encrypted with any key.
            Encryption.WriteKey(_folder.Child("master.key"));
        }
    }

    // Some released jobs are due in decades, so their checks replace the time.
    public string Orleans => $"--gateway-port {_port + 10} --silo-port {_port + 20} --allow-test-time";

    public string Embedded => $"--peer-port {_port + 10} --allow-test-time";

    public Uri Endpoint => new($"http://127.0.0.1:{_port}");

    public string Data => _folder.Child("data");

    /// <summary>The number of silos that must become ready, over all datacenters.</summary>
    public int Silos { get; set; } = Cluster.Size;

    /// <summary>The value of <c>--buckets</c> for a new store.</summary>
    public string Buckets { get; init; } = "4";

    public void Dispose() => _folder.Dispose();

    public void UnpackData(string name) => ReleasedData.Unpack(PathOf($"data-{_release}-{name}.tgz"), Data);

    /// <summary>Unpacks an archive that has sparse files, which .NET cannot read.</summary>
    public Task UnpackSparseDataAsync(string name) =>
        ProgramRun.SucceedAsync(Directory.CreateDirectory(Data).FullName, "tar", "--no-same-owner", "-xzf", PathOf($"data-{_release}-{name}.tgz"));

    /// <summary>Sets the clock of all later servers back to just after the data was written. It goes on from there, also across restarts.</summary>
    public void SetClockBack(string facts)
    {
        var written = JsonNode.Parse(File.ReadAllText(PathOf(facts)))!["written"]!.GetValue<double>();
        var offset = (long)written + 2 - DateTimeOffset.UtcNow.ToUnixTimeSeconds();

        // The loader replaces $LIB with the folder of its architecture, as it does for the program faketime.
        _clock =
        [
            ("LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1"), ("FAKETIME", FormattableString.Invariant($"{offset:+0;-0}")),
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1"), ("FAKETIME_FORCE_MONOTONIC_FIX", "0"),
        ];
    }

    public async Task ServeAsync(string flags, Func<StoreClient, Task> use)
    {
        var fronts = $"--http-port {_port} --s3 127.0.0.1:{_port + 30} --etcd 127.0.0.1:{_port + 40} --consul 127.0.0.1:{_port + 50}";
        await using var run = new SiloRun(_folder.Path, $"--data data --root-token-file root {fronts} {flags}", _clock);
        using var client = new StoreClient((await run.ReadyAsync(Silos))[0]) { Token = _rootToken };
        await use(client);
        Assert.Equal(0, await run.TerminateAsync());
    }

    public Task RestorePlainAsync(string flags, string backup, Func<StoreClient, Task> check) =>
        RestoreAsync($"{flags} --backup-target main=file:targets/plain", $$"""{"backup":"{{backup}}"}""", check);

    public Task RestoreEncryptedAsync(string flags, string backup, Func<StoreClient, Task> check) => RestoreAsync(
        $"{flags} --access on --backup-target main=file:targets/encrypted --backup-key-file backup.key",
        $$"""{"backup":"{{backup}}","withCredentials":true}""",
        check);

    public async Task AwaitEncryptedAsync()
    {
        foreach (var port in Enumerable.Range(_port, Silos))
        {
            using var client = new StoreClient(new Uri($"http://127.0.0.1:{port}")) { Token = _rootToken };
            await Encryption.AwaitEncryptedAsync(client);
        }
    }

    public Task CheckAsync(string script, string facts, params string[] options) => ProgramRun.SucceedAsync(
        _folder.Path,
        "env",
        [$"OSTORE_TOKEN={_rootToken}", Python, Path.Combine(ReleasedData.Folder, script), "check", $"{_port}", PathOf(facts), .. options]);

    public Task RestoreAsync(string flags, string request, Func<StoreClient, Task> check)
    {
        ReleasedData.Unpack(PathOf($"backups-{_release}.tgz"), _folder.Child("targets"));
        return ServeAsync($"{flags} --buckets {Buckets}", async client =>
        {
            var operation = await client.SendAsync("POST", "/v1/restores", request);
            Assert.True(operation.Status == HttpStatusCode.Accepted, operation.ToString());
            var path = $"/v1/backup-operations/{operation["id"]}?wait=2s";
            await Until.TrueAsync("the restore has ended", async () => (operation = await client.SendAsync("GET", path))["state"] != "running", seconds: 300);
            Assert.True(operation["state"] == "succeeded", operation.ToString());
            await check(client);
        });
    }

    /// <summary>Imports the release's export into a new store.</summary>
    public Task ImportAsync(string flags, Func<StoreClient, Task> check, int exitCode = 0) => ServeAsync($"{flags} --buckets {Buckets}", async client =>
    {
        await using (var packed = new GZipStream(File.OpenRead(PathOf($"data-{_release}.ndjson.gz")), CompressionMode.Decompress))
        await using (var file = File.Create(_folder.Child("export.ndjson")))
        {
            await packed.CopyToAsync(file);
        }

        var ostore = SiloBinary.Of("client/OrleansStore.Cli", "ostore");
        await using var import = new ProgramRun(_folder.Path, "dotnet", ostore, "import", "export.ndjson", "--endpoints", $"{Endpoint}", "--timeout", "60s");
        await import.ExpectAsync(exitCode, TimeSpan.FromMinutes(2));
        await check(client);
    });

    private string PathOf(string name) => ReleasedData.PathOf(_release, name);
}
