using System.Diagnostics;
using System.Runtime.Versioning;
using OrleansStore.Cli.Tests.Support;

namespace OrleansStore.Cli.Tests.Verify;

/// <summary>What <c>ostore verify</c> does with processes of its own that are never ready.</summary>
[Trait("Category", "Integration")]
[UnsupportedOSPlatform("windows")]
public sealed class OwnClusterTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [LinuxFact]
    public async Task LastWordsOfAProcess_AreTold_WhenItCannotStart()
    {
        var program = Write("echo $$ > \"$0.$2\"; echo 'the disk is on fire'; exit 4");
        var time = new SkippingClock();

        var running = new Ostore { Time = time }.RunAsync("verify", "--silo", program, "--faults", "none", "--recovery", "10m");
        await Until.TrueAsync("all processes have exited", () => Processes(program).Count(id => !Directory.Exists($"/proc/{id}")) == 3);
        await Until.TrueAsync("the command has given up", () =>
        {
            time.Advance(TimeSpan.FromSeconds(10));
            return running.IsCompleted;
        });
        var failed = (await running).Ends(ExitCode.Unavailable);

        Assert.Contains("dc1 exited unexpectedly with exit code 4:\nthe disk is on fire", failed.Errors);
    }

    [LinuxFact, Trait("Category", "Slow")]
    public async Task NothingIsLeft_WhenTheTerminalCloses()
    {
        var program = Write("[ $1 = --help ] && exit; echo $$ > \"$0.$2\"; exec sleep 600");
        var temporary = Directory.CreateDirectory(Path.Combine(_folder.Path, "temporary")).FullName;
        var tool = Path.Combine(Path.GetDirectoryName(BuiltFiles.Output("client/OrleansStore.Cli"))!, "ostore.dll");

        // Under nohup this test, and all that it starts, would ignore the signal.
        var start = new ProcessStartInfo("env",
            ["--default-signal=HUP", "dotnet", tool, "verify", "--silo", program, "--faults", "none", "--recovery", "10m"]) { RedirectStandardError = true };
        start.Environment["TMPDIR"] = temporary;
        using var process = Process.Start(start)!;
        await Until.TrueAsync("three processes run", () => Processes(program).Count == 3);
        var processes = Processes(program);

        // Twice, as a shell and the system do it.
        foreach (var _ in processes.Take(2))
        {
            using var kill = Process.Start("kill", ["-HUP", $"{process.Id}"]);
            await kill.WaitForExitAsync();
        }

        await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Contains("Cancelled", await process.StandardError.ReadToEndAsync());
        Assert.Empty(Directory.EnumerateFileSystemEntries(temporary, "ostore-*"));
        Assert.All(processes, id => Assert.False(Directory.Exists($"/proc/{id}"), $"Process {id} is left."));
    }

    private static List<string> Processes(string program) =>
        [.. Directory.EnumerateFiles(Path.GetDirectoryName(program)!, "silo.dc*").Select(file => File.ReadAllText(file).Trim()).Where(id => id.Length > 0)];

    private string Write(string script)
    {
        var program = Path.Combine(_folder.Path, "silo");
        File.WriteAllText(program, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return program;
    }
}
