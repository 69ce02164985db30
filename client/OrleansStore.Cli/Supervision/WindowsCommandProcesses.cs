using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace OrleansStore.Cli.Supervision;

/// <summary>The processes of a command on Windows, which has no signal for an orderly stop. Descendants are found only while the command runs.</summary>
internal sealed class WindowsCommandProcesses : ICommandProcesses
{
    private Process? _command;

    // Ctrl-C reaches every process of the console, and the supervisor must outlast the command.
    public WindowsCommandProcesses() => Console.CancelKeyPress += static (_, press) => press.Cancel = true;

    public int? ExitCode => _command is { HasExited: true } ? _command.ExitCode : null;

    public bool IsAnyAlive => _command is { HasExited: false };

    public int Start(CommandLaunch launch, Action onChange)
    {
        var arguments = launch.Arguments.Select(static argument => Encoding.UTF8.GetString(argument)).ToList();
        var start = new ProcessStartInfo(arguments[0], arguments.Skip(1)) { UseShellExecute = false };
        start.Environment.Clear();
        foreach (var entry in launch.Environment.Select(static entry => Encoding.UTF8.GetString(entry)))
        {
            // The names of some hidden variables begin with an equals sign.
            var equals = entry.IndexOf('=', 1);
            start.Environment[entry[..equals]] = entry[(equals + 1)..];
        }

        _command = Process.Start(start)!;
        _command.Exited += (_, _) => onChange();
        _command.EnableRaisingEvents = true;
        return _command.Id;
    }

    public void Terminate() => Kill();

    public void Kill()
    {
        try
        {
            _command?.Kill(entireProcessTree: true);
        }
        catch (Exception e) when (e is Win32Exception or AggregateException)
        {
            // A process is already exiting or belongs to another user. The supervisor keeps waiting for the command and tries again.
        }
    }
}
