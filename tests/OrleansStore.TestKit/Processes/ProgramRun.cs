using System.Diagnostics;

namespace OrleansStore.TestKit.Processes;

/// <summary>A process of another program. Disposing of it kills the process.</summary>
internal sealed class ProgramRun : IAsyncDisposable
{
    private readonly Process _process;
    private readonly Task<string[]> _output;

    public ProgramRun(string folder, string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = folder, RedirectStandardOutput = true, RedirectStandardError = true };
        _process = Process.Start(start)!;
        _output = Task.WhenAll(_process.StandardOutput.ReadToEndAsync(), _process.StandardError.ReadToEndAsync());
    }

    /// <summary>Runs a program to its end, and fails the test with its output unless it succeeds.</summary>
    public static Task SucceedAsync(string folder, string program, params string[] arguments) =>
        SucceedAsync(TimeSpan.FromMinutes(2), folder, program, arguments);

    /// <inheritdoc cref="SucceedAsync(string, string, string[])"/>
    public static async Task SucceedAsync(TimeSpan timeout, string folder, string program, params string[] arguments)
    {
        await using var run = new ProgramRun(folder, program, arguments);
        await run.ExpectAsync(exitCode: 0, timeout);
    }

    /// <summary>Waits for the end, and fails the test with the output unless the program has this exit code.</summary>
    public async Task ExpectAsync(int exitCode, TimeSpan timeout)
    {
        await _process.WaitForExitAsync().WaitAsync(timeout);
        Assert.True(_process.ExitCode == exitCode, string.Concat(await _output));
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        await _output;
        _process.Dispose();
    }
}
