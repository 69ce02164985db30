using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;

namespace OrleansStore.Client.Tests.Guides;

/// <summary>Runs the examples of a page in order, in one shell and an empty folder. Only the ports and the two commands of the product are replaced.</summary>
/// <param name="timeout">The time that all examples may take.</param>
/// <param name="runningServer">The first port group of a server to use, or null to start one.</param>
internal sealed partial class GuideShell(TimeSpan timeout, int? runningServer = null) : IDisposable
{
    private const string StartServer = """
        ostore-server > server.log 2>&1 &
        for i in 1 2 3; do
          until curl -sf http://127.0.0.1:510$i/health/ready > /dev/null; do kill -0 $!; sleep 0.2; done
        done

        """;

    private const string DefaultPorts = " --http-port 5101 --gateway-port 5201 --silo-port 5301";
    private const string RunAsNobody = "chown -R 65534 . && HOME=$PWD exec setpriv --reuid 65534 --regid 65534 --clear-groups bash guide.sh";

    // On a busy machine, a server that has just started can need longer than the default timeout.
    private const string ExtendTimeout = "case \"$*\" in *--timeout*) ;; *) set -- --timeout 30s \"$@\" ;; esac\n";

    // Older releases of the AWS CLI ignore the variable, and would call Amazon.
    private const string PinAwsEndpoint = "aws() { command aws --endpoint-url \"${AWS_ENDPOINT_URL:?}\" \"$@\"; }\n";

    // The ports of etcd, Consul, DNS and S3 in the three datacenters.
    private static readonly string[] FrontPorts = ["2379", "2380", "2381", "8500", "8501", "8502", "8600", "8601", "8602", "9000", "9001", "9002"];

    private readonly int _firstFrontPort = FreePorts.Take(FrontPorts.Length);
    private readonly TestFolder _folder = new();
    private readonly int _firstGroup = runningServer ?? TakePortGroups();

    public string Folder => _folder.Path;

    /// <summary>Whether the examples unpack the commands from a release in <see cref="Folder"/>. They then run without privileges.</summary>
    public bool UsesRelease { get; init; }

    /// <summary>A command that runs the shell, such as <c>unshare</c>. The examples then start their own servers.</summary>
    public string[] Launcher { get; init; } = [];

    /// <summary>The pages use the ports 510x, 520x and 530x. This returns the first of three free groups of ten ports, without the last digit.</summary>
    public static int TakePortGroups() => (FreePorts.Take(40) + 9) / 10;

    /// <summary>Fails the test if a command fails, or if an example prints something other than the page says.</summary>
    public async Task CheckAsync(IReadOnlyList<GuideExample> examples)
    {
        var script = new StringBuilder("set -e -o pipefail\ntrap 'set +e; kill -9 $(jobs -p) 2> /dev/null; wait' EXIT\n").Append(PinAwsEndpoint);
        if (runningServer is null && Launcher is [] && !examples.Any(example => example.Code.Contains("ostore-server", StringComparison.Ordinal)))
        {
            script.Append(MovePorts(StartServer));
        }

        foreach (var example in examples)
        {
            var code = MovePorts(example.Code.Replace("ostore init", $"ostore init{DefaultPorts}", StringComparison.Ordinal));
            var commands = example.Language == "sh" ? code : $"dotnet '{await ExampleCompiler.CompileAsync(code, PathOf($"program-{example.Line}"))}'\n";
            script.Append($"{{\n{commands}}} > '{OutputOf(example)}' 2>&1\n");
        }

        await (UsesRelease ? InstallAsync("dotnet", "echo A release must not need dotnet.; exit 1") : InstallCommandsAsync());
        await File.WriteAllTextAsync(PathOf("guide.sh"), script.ToString());
        var failure = await RunScriptAsync();
        var started = examples.TakeWhile(example => File.Exists(OutputOf(example))).ToList();
        var printed = await Task.WhenAll(started.Select(example => File.ReadAllTextAsync(OutputOf(example))));
        Assert.True(failure is null, $"The example in line {started.LastOrDefault()?.Line} {failure}:\n{printed.LastOrDefault()}\n{ReadLogs()}");
        Assert.Equal(examples.Count, printed.Length);
        Assert.All(examples.Zip(printed), run => Assert.True(run.First.Accepts(run.Second), $"The example in line {run.First.Line} printed:\n{run.Second}"));
    }

    public void Dispose() => _folder.Dispose();

    private async Task InstallCommandsAsync()
    {
        var server = $"dotnet '{BuiltFiles.Output("silo", "OrleansStore.Silo")}'";
        var ports = MovePorts(DefaultPorts);
        await InstallAsync("ostore", $"{ExtendTimeout}exec dotnet '{BuiltFiles.Output("client/OrleansStore.Cli", "ostore")}' \"$@\"");
        await InstallAsync("ostore-server", $"[ \"$1\" = --datacenter ] || [ \"$1\" = --config ] || set --{ports} \"$@\"\nexec {server} \"$@\"");
    }

    private async Task InstallAsync(string name, string commands)
    {
        var path = Path.Combine(Directory.CreateDirectory(PathOf("tools")).FullName, name);
        await File.WriteAllTextAsync(path, $"#!/bin/sh\n{commands}\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }
    }

    /// <summary>Returns how the script failed, or null.</summary>
    private async Task<string?> RunScriptAsync()
    {
        string[] command = UsesRelease && Environment.IsPrivilegedProcess ? ["bash", "-c", RunAsNobody] : [.. Launcher, "bash", "guide.sh"];
        var start = new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = _folder.Path };
        start.Environment["PATH"] = PathOf("tools") + Path.PathSeparator + start.Environment["PATH"];
        start.Environment["OSTORE_ENDPOINTS"] = MovePorts("http://127.0.0.1:5101,http://127.0.0.1:5102,http://127.0.0.1:5103");
        start.Environment["DOTNET_TC_CallCounting"] = "0"; // The servers live too briefly to gain from compiling a method again.
        start.Environment["no_proxy"] = "127.0.0.1,localhost";
        start.Environment["AWS_EC2_METADATA_DISABLED"] = "true";
        start.Environment["AWS_CONFIG_FILE"] = start.Environment["AWS_SHARED_CREDENTIALS_FILE"] = PathOf("no-aws-settings");
        using var process = Process.Start(start)!;
        try
        {
            await process.WaitForExitAsync().WaitAsync(timeout);
            return process.ExitCode == 0 ? null : $"failed with exit code {process.ExitCode}";
        }
        catch (TimeoutException)
        {
            process.Kill(entireProcessTree: true);
            return "did not end";
        }
    }

    private string ReadLogs() => string.Join('\n', Directory.GetFiles(_folder.Path, "*.log").SelectMany(log => File.ReadLines(log).TakeLast(5)));

    private string MovePorts(string text) => LocalPort().Replace(
        PortGroup().Replace(text, match => $"{_firstGroup + match.Value[1] - '1'}"),
        match => Array.IndexOf(FrontPorts, match.Value) is >= 0 and var index ? $"{_firstFrontPort + index}" : match.Value);

    private string OutputOf(GuideExample example) => PathOf($"output-{example.Line}");

    private string PathOf(string name) => Path.Combine(_folder.Path, name);

    [GeneratedRegex(@"(?<=[: ])5[123]0(?=[1-9]\b|\$)")]
    private static partial Regex PortGroup();

    [GeneratedRegex(@"(?<=127\.0\.0\.1(:| -p ))\d+")]
    private static partial Regex LocalPort();
}
