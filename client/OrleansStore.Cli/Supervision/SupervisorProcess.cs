using System.ComponentModel;
using System.Diagnostics;
using System.IO.Pipes;
using System.Reflection;
using System.Runtime.InteropServices;

namespace OrleansStore.Cli.Supervision;

/// <summary>A <see cref="Supervisor"/> process as <c>ostore</c> sees it. It runs one command. Not safe for concurrent use.</summary>
internal sealed class SupervisorProcess : IAsyncDisposable
{
    private readonly AnonymousPipeServerStream _requests = new(PipeDirection.Out, HandleInheritability.Inheritable);
    private readonly AnonymousPipeServerStream _reports = new(PipeDirection.In, HandleInheritability.Inheritable);
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Process _process;

    /// <summary>Starts the process. Callers do this before they take the lock, so that its startup does not count as time under the lock.</summary>
    /// <exception cref="IOException">The process cannot be started.</exception>
    public SupervisorProcess()
    {
        var start = CreateStartInfo([Supervisor.Argument, _requests.GetClientHandleAsString(), _reports.GetClientHandleAsString()]);
        try
        {
            _process = Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new IOException($"The process that supervises the command cannot be started: {e.Message}", e);
        }
        finally
        {
            _requests.DisposeLocalCopyOfClientHandle();
            _reports.DisposeLocalCopyOfClientHandle();
        }

        Result = Task.Factory.StartNew(ReadReports, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Completes when the supervisor can start a command without delay, or has died.</summary>
    public Task Ready => _ready.Task;

    /// <summary>Completes when no process of the command is left. The result is null if the supervisor died, and then the command has been killed.</summary>
    public Task<CommandResult?> Result { get; }

    public void Launch(CommandLaunch launch) => Send(launch.Write);

    public void Renew(TimeSpan deadline) => Send(writer =>
    {
        writer.Write((byte)SupervisorRequest.Renew);
        writer.Write(deadline.Ticks);
    });

    public void Request(SupervisorRequest request) => Send(writer => writer.Write((byte)request));

    /// <summary>Kills the command if it still runs, and waits until its processes are gone.</summary>
    public async ValueTask KillAsync()
    {
        await _requests.DisposeAsync();
        await Result;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        await _process.WaitForExitAsync();
        await _reports.DisposeAsync();
        _process.Dispose();
    }

    private static ProcessStartInfo CreateStartInfo(string[] arguments)
    {
        var assembly = typeof(Supervisor).Assembly;
        var isOwnExecutable = Assembly.GetEntryAssembly() == assembly && Path.GetFileNameWithoutExtension(Environment.ProcessPath) != "dotnet";

        // The runtime is in ROOT/shared/Microsoft.NETCore.App/VERSION, and the dotnet host is in ROOT.
        var host = Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet");
        var start = isOwnExecutable
            ? new ProcessStartInfo(Environment.ProcessPath!, arguments)
            : new ProcessStartInfo(Path.GetFullPath(host), arguments.Prepend(assembly.Location));

        // The supervisor needs no debugger pipes in the temporary directory. The command does not inherit this environment.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        return start;
    }

    private void Send(Action<BinaryWriter> write)
    {
        using var message = new MemoryStream();
        using var writer = new BinaryWriter(message);
        write(writer);
        try
        {
            message.WriteTo(_requests);
        }
        catch (IOException)
        {
            // The supervisor has exited. Result reports how.
        }
    }

    private CommandResult? ReadReports()
    {
        using var reader = new BinaryReader(_reports, System.Text.Encoding.UTF8, leaveOpen: true);
        var target = 0;
        try
        {
            reader.ReadBoolean();
            _ready.SetResult();
            target = reader.ReadInt32();
            return CommandResult.Read(reader);
        }
        catch (IOException)
        {
            if (target != 0 && !OperatingSystem.IsWindows())
            {
                Libc.TrySignal(target, Libc.SigKill);
            }

            _ready.TrySetResult();
            return null;
        }
    }
}
