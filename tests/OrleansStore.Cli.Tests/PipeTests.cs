using System.Diagnostics;

namespace OrleansStore.Cli.Tests;

/// <summary>The tool as a process whose output goes into pipes and files.</summary>
[Trait("Category", "Slow")]
public sealed class PipeTests
{
    // One page fills the output buffer of an export.
    private static readonly string Page =
        $$"""{"items":[{"key":"a","revision":1,"size":300000,"contentType":"x","value":"{{new string('A', 400_000)}}"}],"next":"c"}""";

    [LinuxTheory]
    [InlineData("export --from-survivor -k default")]
    [InlineData("scan")]
    [InlineData("status --watch --interval 50ms")]
    [InlineData("get a")]
    [InlineData("--help")]
    public async Task Command_EndsWith1AndWithoutAWord_WhenNobodyReadsItsOutput(string arguments)
    {
        // Pages that never end.
        await using var server = new ScriptedServer(request =>
            request.Target.StartsWith("/v1/kv?", StringComparison.Ordinal) ? ScriptedReply.Of(200, Page)
            : request.Target == "/v1/kv/a" ? ScriptedReply.Value("x")
            : ScriptedReply.Problem(404, "not-found"));

        Assert.Equal(((int)ExitCode.Failed, "", ""), await RunAsync($"exec 3> >(:); wait $!; ostore {arguments} >&3", server.Address));
    }

    [FullDeviceFact]
    public async Task Command_EndsWith1AndSaysWhy_WhenItsOutputIsFull()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Value("x"));
        foreach (var arguments in (string[])["get a", "--help"])
        {
            var (exit, _, errors) = await RunAsync($"ostore {arguments} > /dev/full", server.Address);

            Assert.Equal((int)ExitCode.Failed, exit);
            Assert.StartsWith("ostore: No space left", errors);
        }
    }

    [LinuxFact]
    public async Task Outputs_FollowEachOther_InOneFile()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Value("1"), ScriptedReply.Value("2"), ScriptedReply.Value("3"));
        using var folder = new TestFolder();
        var path = Path.Combine(folder.Path, "all");

        Assert.Equal((0, "", ""), await RunAsync($"(ostore get a; ostore get a) > '{path}'; ostore get a >> '{path}'", server.Address));

        Assert.Equal("123", await File.ReadAllTextAsync(path));
    }

    private static async Task<(int Exit, string Output, string Errors)> RunAsync(string script, Uri endpoint)
    {
        var start = new ProcessStartInfo(
            "bash", ["-c", "ostore() { dotnet \"$OSTORE\" \"$@\"; }\n" + script]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["OSTORE"] = Path.Combine(Path.GetDirectoryName(BuiltFiles.Output("client/OrleansStore.Cli"))!, "ostore.dll");
        start.Environment["OSTORE_ENDPOINTS"] = $"{endpoint}";
        using var process = Process.Start(start)!;
        try
        {
            var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1));
            return (process.ExitCode, await output, await errors);
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }
    }
}
