using System.ComponentModel;
using System.Globalization;
using System.IO.Pipes;

namespace OrleansStore.Cli.Supervision;

/// <summary>The second process of <c>ostore lock</c> and <c>ostore elect</c>. It starts the command and stops it before the lock can expire.</summary>
/// <remarks>
/// <para>It is a separate process because <c>ostore</c> cannot stop the command when it is itself killed or suspended.</para>
/// <code>
/// ostore ── requests: CommandLaunch, then SupervisorRequest..., end of file when ostore dies ──► supervisor ──► command ──► descendants
///        ◄─ reports: a byte when ready, the signal target (0 if the start failed), CommandResult ──
/// </code>
/// </remarks>
internal sealed class Supervisor
{
    /// <summary>The first argument of a supervisor process. The handles of the two pipes follow.</summary>
    public const string Argument = "--supervise-locked-command";

    // The exit codes of env and of shells.
    private const int NotExecutableExit = 126;
    private const int NotFoundExit = 127;

    // Only a child's exit causes a notification, so other processes are polled while they are being stopped.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    // Guards the schedule, and is pulsed when the schedule or the processes change.
    private readonly object _gate = new();
    private readonly ICommandProcesses _processes;
    private readonly CommandLaunch _launch;
    private readonly StopSchedule _schedule;

    private Supervisor(ICommandProcesses processes, CommandLaunch launch) =>
        (_processes, _launch, _schedule) = (processes, launch, new StopSchedule(launch.Times, launch.Deadline));

    /// <summary>Runs the supervisor process and returns its exit code.</summary>
    public static int Run(string requestHandle, string reportHandle)
    {
        ICommandProcesses processes = OperatingSystem.IsWindows()
            ? new WindowsCommandProcesses()
            : new PosixCommandProcesses([int.Parse(requestHandle, CultureInfo.InvariantCulture), int.Parse(reportHandle, CultureInfo.InvariantCulture)]);

        // The pipes stay open until the process ends, because a background thread is blocked on one of them.
        var requests = new BinaryReader(new AnonymousPipeClientStream(PipeDirection.In, requestHandle));
        var reports = new BinaryWriter(new AnonymousPipeClientStream(PipeDirection.Out, reportHandle));
        Report(reports, static writer => writer.Write(true));
        CommandLaunch launch;
        try
        {
            launch = CommandLaunch.Read(requests);
        }
        catch (IOException)
        {
            // ostore ended without getting the lock.
            return 0;
        }

        Report(reports, new Supervisor(processes, launch).RunCommand(requests, reports).Write);
        return 0;
    }

    private static void Report(BinaryWriter reports, Action<BinaryWriter> write)
    {
        try
        {
            write(reports);
        }
        catch (IOException)
        {
            // ostore has died. The end of the request pipe triggers the reaction to that.
        }
    }

    private CommandResult RunCommand(BinaryReader requests, BinaryWriter reports)
    {
        var target = 0;
        try
        {
            // This process may have been suspended since the launch was sent.
            if (MachineClock.Now >= _launch.Deadline)
            {
                return new CommandResult(NotExecutableExit, StopCause.LockLost);
            }

            target = _processes.Start(_launch, () => Update(static () => { }));
        }
        catch (Win32Exception e)
        {
            return new CommandResult(e.NativeErrorCode == Libc.NoSuchFile ? NotFoundExit : NotExecutableExit, StartError: e.Message);
        }
        finally
        {
            Report(reports, writer => writer.Write(target));
        }

        new Thread(() => ReadRequests(requests)) { IsBackground = true }.Start();
        lock (_gate)
        {
            return Supervise();
        }
    }

    private CommandResult Supervise()
    {
        TimeSpan? killedAfter = null;
        while (_processes.IsAnyAlive)
        {
            var now = MachineClock.Now;
            if (_processes.ExitCode is not null)
            {
                _schedule.NoteCommandExit(now);
            }

            var wait = _schedule.NextSignalAt - now;
            if (wait > TimeSpan.Zero)
            {
                // Monitor.Wait rounds down to milliseconds.
                Monitor.Wait(_gate, _processes.ExitCode is not null && wait > PollInterval ? PollInterval : wait + TimeSpan.FromMilliseconds(1));
            }
            else if (_schedule.TerminatedAt is { } terminatedAt)
            {
                killedAfter ??= now - terminatedAt;
                _processes.Kill();
                Monitor.Wait(_gate, PollInterval);
            }
            else
            {
                _schedule.NoteTerminated(now);
                if (_schedule.NextSignalAt > now)
                {
                    _processes.Terminate();
                }
            }
        }

        return new CommandResult(_processes.ExitCode!.Value, _schedule.Cause, killedAfter);
    }

    private void ReadRequests(BinaryReader requests)
    {
        try
        {
            while (true)
            {
                var request = (SupervisorRequest)requests.ReadByte();
                var deadline = request == SupervisorRequest.Renew ? new TimeSpan(requests.ReadInt64()) : default;
                Update(request switch
                {
                    SupervisorRequest.Renew => () => _schedule.Renew(deadline),
                    SupervisorRequest.Stop => () => _schedule.RequestStop(MachineClock.Now),
                    _ => () => _schedule.LoseLock(MachineClock.Now),
                });
            }
        }
        catch (IOException)
        {
            Update(() => _schedule.LoseOwner(MachineClock.Now));
        }
    }

    private void Update(Action change)
    {
        lock (_gate)
        {
            change();
            Monitor.Pulse(_gate);
        }
    }
}
