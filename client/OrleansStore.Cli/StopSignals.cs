using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using OrleansStore.Cli.Supervision;

namespace OrleansStore.Cli;

/// <summary>Turns signals into cancellation. The first signal cancels the running operation, and the second ends the process.</summary>
internal sealed class StopSignals : IDisposable
{
    [SuppressMessage("Usage", "CA2213", Justification = "A handler may still be running after the registrations have been removed.")]
    private readonly CancellationTokenSource _stop = new();
    private readonly PosixSignalRegistration[] _registrations;
    private volatile bool _isCommandRunning;

    public StopSignals()
    {
        PosixSignal[] signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP, PosixSignal.SIGQUIT];
        if (!OperatingSystem.IsWindows())
        {
            // If SIGCHLD is ignored when the runtime sets up its signal handling, which happens below, it never notices that a child has exited.
            Libc.SetSignalAction(Libc.SigChld, Libc.DefaultAction);
            signals = [.. signals, PosixSignal.SIGCONT];
        }

        _registrations = [.. signals.Select(signal => PosixSignalRegistration.Create(signal, Handle))];
    }

    public CancellationToken Token => _stop.Token;

    /// <summary>Records whether a command is running under a lock.</summary>
    public void OnCommandRunning(bool isRunning) => _isCommandRunning = isRunning;

    public void Dispose() => Array.ForEach(_registrations, static registration => registration.Dispose());

    private void Handle(PosixSignalContext context)
    {
        if (!OperatingSystem.IsWindows() && context.Signal == PosixSignal.SIGCONT)
        {
            // The runtime would restore the terminal settings. That undoes those of an editor, and in the background it suspends the whole job.
            context.Cancel = true;
        }
        else if (_isCommandRunning && context.Signal is PosixSignal.SIGINT or PosixSignal.SIGQUIT && ControllingTerminal.IsForeground)
        {
            // The terminal has sent the signal to the command too, and the command decides what it means. An editor or a SQL shell keeps running.
            context.Cancel = true;
        }
        else if (context.Signal != PosixSignal.SIGQUIT)
        {
            // A closing terminal may send SIGHUP twice, and timeout(1) sends SIGTERM twice. Neither must cut the grace time of a command short.
            var isRepeatable = context.Signal == PosixSignal.SIGHUP || (_isCommandRunning && context.Signal == PosixSignal.SIGTERM);
            context.Cancel = !_stop.IsCancellationRequested || isRepeatable;
            _stop.Cancel();
        }
    }
}
