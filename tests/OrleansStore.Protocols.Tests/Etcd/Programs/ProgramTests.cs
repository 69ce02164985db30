using System.Diagnostics;
using OrleansStore.Etcd.Tests.Support;
using OrleansStore.TestKit.Processes;

namespace OrleansStore.Etcd.Tests.Programs;

/// <summary>Unchanged programs against the server, with three datacenters in one process.</summary>
[Trait("Category", "Slow")]
public sealed class ProgramTests : IDisposable
{
    private readonly TestFolder _folder = new();

    // Three ports each for etcd, silos and gateways, and two for the script.
    private readonly int _port = FreePorts.Take(11);

    public void Dispose() => _folder.Dispose();

    [ProgramFact("python3", "etcd", "etcdctl")]
    public async Task Answers_EqualThoseOfARealEtcd_OnOrleans()
    {
        await using var server = await StartAsync(isOrleans: true);

        await CompareAsync("--sequences", "2");
    }

    [ProgramFact("python3", "etcd", "etcdctl"), Trait("Category", "Long")]
    public async Task Answers_EqualThoseOfARealEtcd_OnTheEmbeddedEngine()
    {
        await using var server = await StartAsync(isOrleans: false);

        await CompareAsync("--seed", "100", "--sequences", "12");
    }

    [ProgramFact("kube-apiserver", "kubectl", "jq", "openssl"), Trait("Category", "Long")]
    public async Task KubernetesApiServer_Works()
    {
        await using var server = await StartAsync(isOrleans: true);

        await RunAsync("env", $"PORT={_port + 9}", "bash", Repository.PathOf("tests/checks/etcd-kubernetes.sh"), $"{UrlOf(0)},{UrlOf(1)},{UrlOf(2)}");
    }

    [ProgramFact("etcdctl")]
    public async Task Etcdctl_FindsAllDatacentersThroughOne_AndReadsAWriteThroughEach()
    {
        await using var server = await StartAsync(isOrleans: false);
        var urls = Enumerable.Range(0, 3).Select(UrlOf).ToArray();

        await Until.TrueAsync("all datacenters are members with an address", async () => urls.All((await CtlAsync(urls[0], "member", "list")).Contains));
        await CtlAsync(urls[0], "put", "greeting", "hello");

        Assert.Contains($"etcd: dc2 {urls[1]}", server.Output, StringComparison.Ordinal);
        Assert.All(await Task.WhenAll(urls.Select(url => CtlAsync(url, "get", "greeting"))), output => Assert.Equal("greeting\nhello\n", output));
        Assert.Single((await CtlAsync(urls[0], "endpoint", "status", "--cluster")).Split('\n'), line => line.Contains(", true, ", StringComparison.Ordinal));
        Assert.Equal(0, await server.TerminateAsync());
    }

    private static Task<string> CtlAsync(string url, params string[] arguments) =>
        RunAsync("etcdctl", ["--endpoints", url, "--dial-timeout", "60s", "--command-timeout", "60s", .. arguments]);

    /// <summary>Runs a program that must succeed, and returns its output.</summary>
    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        try
        {
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(15));
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }

        Assert.True(process.ExitCode == 0, $"{program} ended with {process.ExitCode}:\n{await output}{await errors}");
        return await output;
    }

    private string UrlOf(int datacenter) => $"http://127.0.0.1:{_port + datacenter}";

    private Task<string> CompareAsync(params string[] options) =>
        RunAsync("python3", [Repository.PathOf("tests/checks/etcd-diff.py"), UrlOf(1), "--port", $"{_port + 9}", .. options]);

    private async Task<SiloRun> StartAsync(bool isOrleans)
    {
        var ports = isOrleans ? $"--silo-port {_port + 3} --gateway-port {_port + 6}" : $"--peer-port {_port + 3}";
        var server = new SiloRun(_folder.Path, $"--http-port 0 {ports} --buckets 4 --etcd 127.0.0.1:{_port}");
        try
        {
            await server.ReadyAsync(3);
            using var etcd = new Connection(new Uri(UrlOf(1)));
            await Until.TrueAsync("the keyspace exists", async () => (await etcd.PostAsync("/v3/kv/range", """{"key": "YQ=="}""")).Status == 200);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }
}
