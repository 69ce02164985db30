using System.Collections.Concurrent;
using System.Diagnostics;

namespace OrleansStore.TestKit.Processes;

/// <summary>One run of the program as a process of its own: the built binary, so that a kill kills it and not a launcher.</summary>
internal sealed class SiloRun : IAsyncDisposable
{
    private const string Ready = "ready: ";

    private readonly Process _process;
    private readonly bool _isThisRelease;
    private readonly ConcurrentQueue<string> _output = new();
    private readonly ConcurrentQueue<string> _errors = new();

    public SiloRun(string folder, string arguments, params (string Name, string Value)[] variables)
        : this(new ProcessStartInfo("dotnet"), SiloBinary.Path, folder, arguments, variables)
    {
    }

    private SiloRun(ProcessStartInfo start, string program, string folder, string arguments, (string Name, string Value)[] variables)
    {
        _isThisRelease = program == SiloBinary.Path;
        (start.WorkingDirectory, start.RedirectStandardOutput, start.RedirectStandardError) = (folder, true, true);
        foreach (var argument in arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries).Prepend(program))
        {
            start.ArgumentList.Add(argument);
        }

        // These processes live for seconds. Compiling their methods a second time would cost more than it saves.
        start.Environment["DOTNET_TC_CallCounting"] = "0";
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Take(_output, line.Data);
        _process.ErrorDataReceived += (_, line) => Take(_errors, line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Runs the program with a limit of open files and connections; needs a shell.</summary>
    public static SiloRun WithDescriptors(int limit, string folder, string arguments)
    {
        // The shell becomes the program, so that a signal reaches it.
        var start = new ProcessStartInfo("/bin/sh") { ArgumentList = { "-c", $"ulimit -n {limit}; exec dotnet \"$@\"", "sh" } };
        return new SiloRun(start, SiloBinary.Path, folder, arguments, []);
    }

    /// <summary>Runs the program of another release.</summary>
    public static SiloRun OfRelease(string program, string folder, string arguments) => new(new ProcessStartInfo("dotnet"), program, folder, arguments, []);

    public int ProcessId => _process.Id;

    public string Output => string.Join('\n', _output);

    public string Errors => string.Join('\n', _errors);

    /// <summary>Waits for the ready lines of this many datacenters; returns their addresses in the order of their names.</summary>
    public async Task<IReadOnlyList<Uri>> ReadyAsync(int count)
    {
        await Until.TrueAsync($"{count} datacenters are ready", () =>
        {
            Assert.False(_process.HasExited, $"The process ended before it was ready:\n{Errors}");
            return _output.Count(line => line.StartsWith(Ready, StringComparison.Ordinal)) >= count;
        });
        return
        [
            .. _output.Where(line => line.StartsWith(Ready, StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
                .Select(line => new Uri(line.Split(' ')[2])),
        ];
    }

    /// <summary>Waits for the end; returns the exit code.</summary>
    public async Task<int> ExitAsync(int seconds = 60)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(seconds));
        await _process.WaitForExitAsync(deadline.Token);
        return _process.ExitCode;
    }

    public Task<int> TerminateAsync()
    {
        Signals.Send(_process, Signals.Terminate);
        return ExitAsync();
    }

    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public void Suspend() => Signals.Send(_process, Signals.Stop);

    public void Resume() => Signals.Send(_process, Signals.Continue);

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            await KillAsync();
        }

        _process.Dispose();

        // No test damages a message inside a link. Former releases did drop some valid ones.
        Assert.DoesNotContain(_errors, line => _isThisRelease && line.Contains("An invalid ", StringComparison.Ordinal)
            && line.Contains(" was dropped", StringComparison.Ordinal));
    }

    private static void Take(ConcurrentQueue<string> lines, string? line)
    {
        if (line is not null)
        {
            lines.Enqueue(line);
        }
    }
}
