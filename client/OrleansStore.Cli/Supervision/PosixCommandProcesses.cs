using System.Runtime.InteropServices;

namespace OrleansStore.Cli.Supervision;

/// <summary>The processes of a command on Linux and macOS.</summary>
/// <remarks>
/// On a terminal the command stays in the process group of <c>ostore</c>, so that reading the terminal, Ctrl-C, Ctrl-Z and pipelines work as they do
/// without a lock. Otherwise it gets a group of its own. On Linux all descendants are tracked, whatever their group or session.
/// </remarks>
internal sealed class PosixCommandProcesses : ICommandProcesses
{
    private const int Running = -1;
    private const int SignalExitBase = 128;

    // The name by which an outer supervisor recognizes that of a nested lock. Linux keeps 15 characters.
    private const string SupervisorName = "lock-supervisor";

    // The .NET runtime ignores SIGPIPE in every process.
    private readonly List<int> _defaultSignals = [Libc.SigPipe];
    private readonly int[] _privateDescriptors;
    private int _target;
    private volatile int _exitCode = Running;
    private volatile bool _hasChildren = true;

    /// <summary>Prepares this process for supervising. Must be called on the main thread.</summary>
    /// <param name="privateDescriptors">The inheritable descriptors that the command must not get.</param>
    public PosixCommandProcesses(int[] privateDescriptors)
    {
        _privateDescriptors = privateDescriptors;

        // A service manager signals all processes of a service, and a terminal all processes of a job. Neither may end or suspend the supervisor.
        // A signal that was already ignored, as under nohup, stays ignored in the command.
        foreach (var signal in (int[])[Libc.SigHup, Libc.SigInt, Libc.SigQuit, Libc.SigTerm, Libc.SigTstp, Libc.SigTtin, Libc.SigTtou])
        {
            if (Libc.SetSignalAction(signal, Libc.IgnoreAction) != Libc.IgnoreAction)
            {
                _defaultSignals.Add(signal);
            }
        }

        if (OperatingSystem.IsLinux())
        {
            LinuxProcess.Rename(SupervisorName);
            LinuxProcess.AdoptOrphans();
        }
    }

    public int? ExitCode => _exitCode == Running ? null : _exitCode;

    // Without adoption, an orphan is visible only as a member of the process group.
    public bool IsAnyAlive => _hasChildren || (_target < 0 && Libc.TrySignal(_target, 0));

    public int Start(CommandLaunch launch, Action onChange)
    {
        var createsGroup = !ControllingTerminal.Exists;
        var command = new ProgramSpawner(createsGroup, _defaultSignals, _privateDescriptors).Spawn(launch.Arguments, launch.Environment);

        // Leave the job of ostore, so that stopping or killing the job spares the supervisor. This fails only for a group leader, which it is not.
        _ = Libc.CreateSession();
        _target = createsGroup ? -command : command;
        if (OperatingSystem.IsLinux())
        {
            LinuxProcess.KillOnExit(_target);
        }

        new Thread(() => Reap(command, onChange)) { IsBackground = true }.Start();
        return _target;
    }

    // A nested ostore passes the request on to its own command, which must not get it twice. A stopped process needs SIGCONT to handle it.
    public void Terminate() => SignalAll(SupervisorName, Libc.SigTerm, Libc.SigCont);

    public void Kill()
    {
        // Reading the process table takes time on a large machine, so the command does not wait for it.
        if (ExitCode is null)
        {
            Libc.TrySignal(_target, Libc.SigKill);
        }

        SignalAll(excludedName: null, Libc.SigKill);
    }

    private void SignalAll(string? excludedName, params int[] signals)
    {
        foreach (var target in FindTargets(excludedName))
        {
            Array.ForEach(signals, signal => Libc.TrySignal(target, signal));
        }
    }

    private IEnumerable<int> FindTargets(string? excludedName)
    {
        if (ProcessTable.IsAvailable)
        {
            // The command's group is signalled as a whole, which also reaches a member that was forked after the table was read.
            return ProcessTable.FindDescendants(excludedName).Select(process => _target < 0 && process.Group == -_target ? _target : process.Id).Distinct();
        }

        // After the command has exited, its process id may belong to another process.
        return _target < 0 || ExitCode is null ? [_target] : [];
    }

    private void Reap(int command, Action onChange)
    {
        while (_hasChildren)
        {
            var child = Libc.WaitForChild(-1, out var status, 0);
            if (child == command && _exitCode == Running)
            {
                var signal = status & 0x7F;
                _exitCode = signal == 0 ? (status >> 8) & 0xFF : SignalExitBase + signal;
            }
            else if (child < 0 && Marshal.GetLastPInvokeError() != Libc.Interrupted)
            {
                _hasChildren = false;
            }

            onChange();
        }
    }
}
