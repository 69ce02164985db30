using System.Diagnostics;
using System.Text.RegularExpressions;

namespace OrleansStore.Integration.Deployment;

/// <summary>Runs the servers and commands of a deployment on loopback. Only addresses, ports and the root of absolute paths are replaced.</summary>
internal sealed partial class LoopbackDeployment(IReadOnlyList<DeployedServer> servers) : IAsyncDisposable
{
    private readonly int _closedPort = FreePorts.Take();
    private readonly TestFolder _folder = new();
    private readonly int _firstPort = FreePorts.Take(3 * servers.Count);
    private readonly List<SiloRun> _runs = [];

    /// <summary>A folder of the test.</summary>
    public string Folder => _folder.Path;

    public int HttpPort(int server) => _firstPort + (3 * server);

    /// <summary>Checks the settings as they are written, with their real addresses. An added mistake keeps the server from opening anything.</summary>
    public async Task CheckSettingsAsync(int server)
    {
        await using var run = new SiloRun(Folder, "--log-level loud", [.. servers[server].Variables.Select(pair => (pair.Key, pair.Value))]);
        Assert.Equal(2, await run.ExitAsync());
        Assert.StartsWith("--log-level loud is not valid", run.Errors, StringComparison.Ordinal);
    }

    public SiloRun Start(int server, params (string Name, string Value)[] more)
    {
        var variables = VariablesOf(server);
        Assert.Matches(@"^127\.0\.0\.1:\d+$", variables["ORLEANSSTORE__HTTP"]);
        Assert.Equal("127.0.0.1", variables["ORLEANSSTORE__ADVERTISE"]);
        Assert.Matches(@"^(dc\d=127\.0\.0\.1:\d+,?){2}$", variables["ORLEANSSTORE__REMOTES"]);
        _runs.Add(new SiloRun(Folder, "--buckets 4", [.. variables.Select(pair => (pair.Key, pair.Value)), .. more]));
        return _runs[^1];
    }

    /// <summary>Makes certificates with <c>ostore</c>, and puts them into the folder that the settings of each server name.</summary>
    public async Task InstallCertificatesAsync()
    {
        var (exitCode, output) = await RunAsync(0, ["ostore", "certificates", "tls", .. servers.Select(server => $"--datacenter={server.Name}").Distinct()]);
        Assert.True(exitCode == 0, output);
        for (var i = 0; i < servers.Count; i++)
        {
            var target = Directory.CreateDirectory(Path.GetDirectoryName(VariablesOf(i)["ORLEANSSTORE__HTTPKEY"])!).FullName;
            foreach (var file in (string[])["http.pem", "http.key", "peer.pem", "peer.key", "ca.pem", "peer-ca.pem"])
            {
                var prefix = file.EndsWith("ca.pem", StringComparison.Ordinal) ? "" : $"{servers[i].Name}-";
                File.Copy(Path.Combine(Folder, "tls", prefix + file), Path.Combine(target, file));
            }
        }
    }

    /// <summary>Runs a command in the environment of a server, with <c>ostore</c> on the path.</summary>
    public async Task<(int ExitCode, string Output)> RunAsync(int server, params IEnumerable<string> command)
    {
        var start = new ProcessStartInfo("env", command.Select(word => Translate(server, word)))
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in VariablesOf(server))
        {
            start.Environment[name] = value;
        }

        var tools = Path.GetDirectoryName(SiloBinary.Of("client/OrleansStore.Cli", "ostore"));
        start.Environment["PATH"] = tools + Path.PathSeparator + start.Environment["PATH"];
        start.Environment["DOTNET_ROOT"] = new FileInfo(typeof(object).Assembly.Location).Directory!.Parent!.Parent!.Parent!.FullName;
        using var process = Process.Start(start)!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
        return (process.ExitCode, process.ExitCode == 0 ? (await output).Trim() : await output + await errors);
    }

    /// <summary>Returns the text of a setting or command as it applies to a server of this test.</summary>
    public string Translate(int server, string text)
    {
        text = SystemPath().Replace(text, match => Path.Combine(Folder, $"server{server}") + match.Value);
        text = OwnHttpAddress().Replace(text, match => $"127.0.0.1{match.Groups[1].Value}{HttpPort(server)}");
        for (var i = 0; i < servers.Count; i++)
        {
            var (hosts, port) = (string.Join('|', servers[i].Hosts.Select(Regex.Escape)), HttpPort(i));
            text = Regex.Replace(text, $@"(?<![\w.-])(?:{hosts}):5([12])01\b", match => $"127.0.0.1:{port + (match.Groups[1].Value == "1" ? 0 : 1)}");
        }

        // A seed may name a pod that does not exist.
        text = AbsentPod().Replace(text, _ => $"127.0.0.1:{_closedPort}");
        return text == servers[server].Hosts[0] ? "127.0.0.1" : text == "5201" ? $"{HttpPort(server) + 1}" : text == "5301" ? $"{HttpPort(server) + 2}" : text;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var run in _runs)
        {
            await run.DisposeAsync();
        }

        _folder.Dispose();
    }

    private Dictionary<string, string> VariablesOf(int server) =>
        servers[server].Variables.ToDictionary(pair => pair.Key, pair => Translate(server, pair.Value));

    [GeneratedRegex(@"[\w-]+\.orleansstore-pods:5201\b")]
    private static partial Regex AbsentPod();

    [GeneratedRegex(@"(?<=^| )/(?:etc|var)/")]
    private static partial Regex SystemPath();

    [GeneratedRegex(@"(?:0\.0\.0\.0|127\.0\.0\.1|localhost)([:/])5101\b")]
    private static partial Regex OwnHttpAddress();
}
