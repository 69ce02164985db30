using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests;

/// <summary>Every line of the tours in the documentation, typed into a shell: the tool as a process, against a real store.</summary>
[Trait("Category", "Slow")]
public sealed partial class ReadmeTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    [LinuxFact]
    public async Task Tour_GoesAsItSays()
    {
        var lines = LinesOf("client", "OrleansStore.Cli", "TOUR.md").FindAll(static each => !StartsDatacenters(each.Line));
        Assert.True(lines.Count > 40, $"only {lines.Count} lines were found");
        using var folder = new TestFolder();
        var output = await RunAsync(folder, lines);
        Assert.Equal([0, 1, 255], await File.ReadAllBytesAsync(Path.Combine(folder.Path, "1.raw")));
        Assert.Contains("operations/s", output);
    }

    [LinuxFact, Trait("Category", "Long")]
    public async Task Tour_VerifiesItsOwnDatacenters()
    {
        var lines = LinesOf("client", "OrleansStore.Cli", "TOUR.md").FindAll(static each => StartsDatacenters(each.Line));
        using var folder = new TestFolder();

        Assert.Contains("Linearizable, and no acknowledged write lost.", await RunAsync(folder, lines));
    }

    private static bool StartsDatacenters(string line) => line.Contains(" --faults ", StringComparison.Ordinal);

    private async Task<string> RunAsync(TestFolder folder, List<(string Line, int Exit)> lines)
    {
        // A program, not a function of the shell: locks start commands that call it.
        var tool = Path.Combine(folder.Path, "ostore");
        await File.WriteAllTextAsync(tool, "#!/bin/sh\nexec dotnet \"$OSTORE\" \"$@\"\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(tool, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        var script = new StringBuilder("set -o pipefail\nPATH=\"$PWD:$PATH\"\n");
        foreach (var (line, exit) in lines)
        {
            script.Append($"{line}\nrc=$?\n");
            script.Append($"[ $rc -eq {exit} ] || {{ echo \"line {lines.IndexOf((line, exit)) + 1} ended with $rc, not with {exit}\" >&2; exit 99; }}\n");
        }

        var path = Path.Combine(folder.Path, "tour.sh");
        await File.WriteAllTextAsync(path, script.ToString());
        var start = new ProcessStartInfo("bash", [path]) { WorkingDirectory = folder.Path, RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["OSTORE"] = Path.Combine(Path.GetDirectoryName(BuiltFiles.Output("client/OrleansStore.Cli"))!, "ostore.dll");
        start.Environment["OSTORE_ENDPOINTS"] = string.Join(',', real.Addresses);
        using var process = Process.Start(start)!;
        try
        {
            var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(15));

            Assert.True(process.ExitCode == 0, $"The errors end with:\n{End(await errors)}\nThe output ends with:\n{End(await output)}");
            return await output;
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }
    }

    private static string End(string text) => string.Join('\n', text.Split('\n').TakeLast(10));

    [LinuxFact, Trait("Category", "Long")]
    public async Task TestingPage_VerifiesAsItSays()
    {
        const string tool = "dotnet run --project client/OrleansStore.Cli -c Release -- ";
        using var folder = new TestFolder();
        var page = Path.Combine(folder.Path, "verify.html");
        var local = string.Join(',', Enumerable.Range(5101, 3).Select(port => $"http://127.0.0.1:{port}"));
        var text = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "infra", "docs", "design", "contributing.md"));
        var lines = text.Replace("\\\n  ", "", StringComparison.Ordinal).Split('\n')
            .Where(line => line.StartsWith(tool + "verify ", StringComparison.Ordinal))
            .Select(line => line[tool.Length..].Replace("verify.html", page, StringComparison.Ordinal)
                .Replace(local, string.Join(',', real.Addresses), StringComparison.Ordinal))
            .ToList();

        Assert.Equal(3, lines.Count);
        foreach (var line in lines)
        {
            var verified = (await new Ostore().RunAsync(line.Split(' '))).Ends(ExitCode.Ok);
            Assert.Contains("Linearizable, and no acknowledged write lost.", verified.Output);
        }

        Assert.Contains("<svg", await File.ReadAllTextAsync(page));
    }

    private static List<(string Line, int Exit)> LinesOf(params IEnumerable<string> page)
    {
        var text = File.ReadAllText(Path.Combine([Repository.Root, .. page]));
        return
        [
            .. ShellBlock().Matches(text)
                .SelectMany(block => block.Groups[1].Value.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                .Select(line => ExitNote().Match(line) is { Success: true } note ? (line[..note.Index].TrimEnd(), int.Parse(note.Groups[1].ValueSpan))
                    : (line, 0)),
        ];
    }

    [GeneratedRegex("^```sh\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex ShellBlock();

    [GeneratedRegex("# exit ([0-9])$")]
    private static partial Regex ExitNote();
}
