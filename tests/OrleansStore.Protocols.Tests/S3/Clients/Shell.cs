using System.Diagnostics;

namespace OrleansStore.S3.Tests.Clients;

/// <summary>Runs the scripts that drive S3 clients.</summary>
internal static class Shell
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <summary>Runs a script in a new folder, which is also its home. No setting, proxy or credential of the user takes part.</summary>
    /// <returns>The exit code, and all that the script has printed.</returns>
    public static async Task<(int Code, string Output)> RunAsync(string script, params (string Name, string Value)[] variables)
    {
        using var folder = new TestFolder();
        var start = new ProcessStartInfo("bash", ["-euc", "exec 2>&1\n" + script]) { WorkingDirectory = folder.Path, RedirectStandardOutput = true };
        start.Environment.Clear();
        foreach (var (name, value) in variables.Concat(
            [("PATH", Environment.GetEnvironmentVariable("PATH")!), ("HOME", folder.Path), ("AWS_EC2_METADATA_DISABLED", "true"), ("LANG", "C.UTF-8")]))
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        using var deadline = new CancellationTokenSource(Timeout);
        using var killing = deadline.Token.Register(() => process.Kill(entireProcessTree: true));
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output);
    }
}
