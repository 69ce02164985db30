using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>One silo process. Its last lines of output are kept for error messages.</summary>
internal sealed class SiloProcess : IAsyncDisposable
{
    private const int MaxLines = 40;
    private const int MaxHelpLines = 2000;

    // setsid starts a new session and then executes the program under the same process id. Ctrl-C in the terminal therefore reaches only this tool, and does
    // not cause an unscheduled fault.
    private const string SessionLauncher = "/usr/bin/setsid";

    // The exit code of a killed process: 128 plus the number of SIGKILL.
    private static readonly int KilledCode = OperatingSystem.IsWindows() ? -1 : 128 + 9;

    // The grace period that a service manager typically allows for a shutdown.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _lines = new();
    private readonly int _maxLines;
    private bool _wasKilled;
    private bool _isStopRequested;

    /// <param name="program">A <c>.dll</c>, which is run by <c>dotnet</c>, or a program.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="maxHeapBytes">The limit of its managed heap, or null for no limit.</param>
    /// <param name="maxLines">How many of its last lines of output to keep.</param>
    /// <exception cref="System.ComponentModel.Win32Exception">It cannot be started.</exception>
    public SiloProcess(string program, IEnumerable<string> arguments, long? maxHeapBytes, int maxLines = MaxLines)
    {
        _maxLines = maxLines;
        IEnumerable<string> command = program.EndsWith(".dll", StringComparison.OrdinalIgnoreCase)
            ? ["dotnet", program, .. arguments]
            : [program, .. arguments];
        if (File.Exists(SessionLauncher))
        {
            command = command.Prepend(SessionLauncher);
        }

        var start = new ProcessStartInfo(command.First(), command.Skip(1))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // Remove inherited settings, so that only the command line configures the silo.
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("ORLEANSSTORE__", StringComparison.OrdinalIgnoreCase)).ToList())
        {
            start.Environment.Remove(name);
        }

        if (maxHeapBytes is { } bytes)
        {
            start.Environment["DOTNET_GCHeapHardLimit"] = bytes.ToString("X", CultureInfo.InvariantCulture);
        }

        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Keep(line.Data);
        _process.ErrorDataReceived += (_, line) => Keep(line.Data);
        _process.Start();
        Id = _process.Id;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public int Id { get; }

    public bool HasExited => _process.HasExited;

    /// <summary>Whether the process exited for a reason other than <see cref="KillAsync"/> or a clean shutdown after <see cref="EndAsync"/>.</summary>
    public bool HasEndedByItself => _process.HasExited && !_wasKilled && !(_isStopRequested && _process.ExitCode == 0);

    public int ExitCode => _process.ExitCode;

    /// <summary>The last lines of output.</summary>
    public string LastOutput => string.Join('\n', _lines);

    /// <summary>Returns whether a program's help mentions a flag. Earlier releases refuse to start with flags that they do not know.</summary>
    /// <exception cref="System.ComponentModel.Win32Exception">It cannot be started.</exception>
    public static async Task<bool> HasFlagAsync(string program, string flag, TimeProvider time)
    {
        await using var help = new SiloProcess(program, ["--help"], maxHeapBytes: null, maxLines: MaxHelpLines);
        await help._process.WaitForExitAsync().WaitAsync(StopTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return help.LastOutput.Contains(flag, StringComparison.Ordinal);
    }

    public void Stop() => ProcessSignal.Stop(_process);

    public void Continue() => ProcessSignal.Continue(_process);

    /// <summary>Kills the process like <c>kill -9</c> and waits for it to exit. Does nothing if it has already exited.</summary>
    public async Task KillAsync()
    {
        var wasRunning = !_process.HasExited;
        _process.Kill();
        await _process.WaitForExitAsync().ConfigureAwait(false);

        // The exit code distinguishes a process that exited by itself just before the kill.
        _wasKilled |= wasRunning && _process.ExitCode == KilledCode;
    }

    /// <summary>Asks the process to shut down gracefully and waits for it to exit.</summary>
    /// <returns>Whether it exited within the grace period.</returns>
    public async Task<bool> EndAsync(TimeProvider time)
    {
        _isStopRequested |= !_process.HasExited;
        ProcessSignal.Terminate(_process);
        using var timeout = new CancellationTokenSource(StopTimeout, time);
        try
        {
            await _process.WaitForExitAsync(timeout.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Kills the process like <c>kill -9</c>, without waiting.</summary>
    public void Abandon()
    {
        try
        {
            _process.Kill();
        }
        catch (InvalidOperationException)
        {
            // The process was already disposed, which kills it.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync().ConfigureAwait(false);
        _process.Dispose();
    }

    private void Keep(string? line)
    {
        if (line is null)
        {
            return;
        }

        _lines.Enqueue(line);
        while (_lines.Count > _maxLines)
        {
            _lines.TryDequeue(out _);
        }
    }
}
