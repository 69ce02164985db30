using System.Diagnostics;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests.Mirror;

/// <summary>Mirrors a real etcd, which is driven with etcdctl.</summary>
[Trait("Category", "Slow")]
public sealed class EtcdMirrorTests(StoreFixture real) : IAsyncLifetime, IDisposable, IClassFixture<StoreFixture>
{
    private const string Root = "root:secret";

    private readonly string _keyspace = $"mirror-{Guid.NewGuid():N}";
    private readonly Ostore _ostore = new(real.Addresses) { Variables = { ["OSTORE_FROM_USER"] = Root } };
    private readonly HttpStore _store = real.Connect();
    private readonly TestFolder _folder = new();
    private readonly int _port = FreePorts.Take();
    private readonly int _peerPort = FreePorts.Take();
    private Process? _etcd;
    private int _currentPort;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await StopAsync();
        await _store.DeleteKeyspaceAsync(_keyspace);
    }

    public void Dispose()
    {
        _etcd?.Dispose();
        _store.Dispose();
        _folder.Dispose();
    }

    // etcdctl make-mirror has failed on each of these: more changes at one revision than a transaction takes, leases, a restart, and a compaction.
    [ProgramFact("etcd", "etcdctl")]
    public async Task Mirror_SurvivesRestartsAndCompaction_OfASourceWithUsers()
    {
        await StartAsync(_port);
        foreach (var part in "abc")
        {
            await ControlAsync(["txn"], $"\n{string.Concat(Enumerable.Range(0, 100).Select(number => $"put app/{part}{number} 1\n"))}\n\n");
        }

        var lease = (await ControlAsync(["lease", "grant", "600"])).Split(' ')[1];
        await ControlAsync(["put", "app/leased", "1", "--lease", lease]);
        await ControlAsync(["put", "outside", "1"]);
        await ControlAsync(["user", "add", Root]);
        await ControlAsync(["user", "grant-role", "root", "root"]);
        await ControlAsync(["auth", "enable"]);
        var target = _store.InKeyspace(_keyspace);
        string[] command = ["mirror", "--from", $"etcd://127.0.0.1:{_port}", "--keyspace", _keyspace, "--prefix", "app/"];
        await using var mirror = new RunningMirror(_ostore, target, command);
        await mirror.CopiesAsync("app/leased", "1");
        var standIn = (await target.GetAsync(StoreKey.FromText("app/leased")))!.Lease!.Value;
        Assert.Equal(TimeSpan.FromMinutes(10), (await target.FindLeaseAsync(standIn))!.TimeToLive);

        await ControlAsync(["del", "app/a", "app/c", "--user", Root]);
        await ControlAsync(["lease", "revoke", lease, "--user", Root]);
        await mirror.CopiesAsync("app/leased", null);

        // On another port the mirror cannot see these changes before they are compacted.
        await StopAsync();
        await StartAsync(FreePorts.Take());
        await ControlAsync(["del", "app/c0", "--user", Root]);
        var put = System.Text.Json.JsonElement.Parse(await ControlAsync(["put", "app/z", "1", "--user", Root, "-w", "json"]));
        await ControlAsync(["compact", put.GetProperty("header").GetProperty("revision").GetRawText(), "--physical", "--user", Root]);
        await StopAsync();
        await StartAsync(_port);
        await mirror.CopiesAsync("app/z", "1");
        await ControlAsync(["put", "app/z", "2", "--user", Root]);
        await mirror.CopiesAsync("app/z", "2");

        Assert.Contains("has compacted", (await mirror.StopAsync()).Ends(ExitCode.Ok).Errors);
        Assert.Contains("Compared 100 keys", (await _ostore.RunAsync([.. command, "--compare"])).Ends(ExitCode.Ok).Output);
        Assert.Null(await target.GetTextAsync("outside"));
        Assert.Contains("authentication failed", (await _ostore.RunAsync([.. command, "--from-user", "root:wrong"])).Ends(ExitCode.Failed).Errors);
    }

    private async Task StartAsync(int port)
    {
        var (client, peer) = ($"http://127.0.0.1:{_currentPort = port}", $"http://127.0.0.1:{_peerPort}");
        string[] arguments =
        [
            "--data-dir", Path.Combine(_folder.Path, "data"), "--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer,
            "--initial-advertise-peer-urls", peer, "--initial-cluster", $"default={peer}", "--bcrypt-cost", "4", "--heartbeat-interval", "20",
            "--election-timeout", "200", "--logger", "zap", "--log-outputs", Path.Combine(_folder.Path, "log"),
        ];
        _etcd = Process.Start(new ProcessStartInfo(ProgramFactAttribute.Find("etcd")!, arguments) { RedirectStandardOutput = true })!;
        await Until.TrueAsync("etcd serves", async () => (await ControlAsync(["member", "list"], mayFail: true)).Contains("started", StringComparison.Ordinal));
    }

    private async Task StopAsync()
    {
        if (_etcd is not null)
        {
            _etcd.Kill();
            await _etcd.WaitForExitAsync();
            _etcd.Dispose();
            _etcd = null;
        }
    }

    private async Task<string> ControlAsync(string[] arguments, string input = "", bool mayFail = false)
    {
        string[] all = ["--endpoints", $"127.0.0.1:{_currentPort}", "--command-timeout", "60s", "--dial-timeout", "60s", .. arguments];
        using var process = Process.Start(new ProcessStartInfo(ProgramFactAttribute.Find("etcdctl")!, all)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.True(mayFail || process.ExitCode == 0, await errors);
        return await output;
    }
}
