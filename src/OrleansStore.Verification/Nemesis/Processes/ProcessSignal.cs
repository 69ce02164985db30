using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>Signals to processes that this tool started.</summary>
internal static class ProcessSignal
{
    // Linux and macOS number these two differently.
    private static readonly int StopNumber = OperatingSystem.IsMacOS() ? 17 : 19;
    private static readonly int ContinueNumber = OperatingSystem.IsMacOS() ? 19 : 18;

    private const int TerminateNumber = 15;

    // ESRCH.
    private const int NoSuchProcess = 3;

    /// <summary>Whether this system has signals.</summary>
    public static bool IsSupported => !OperatingSystem.IsWindows();

    /// <summary>Pauses a process. Does nothing if it has exited.</summary>
    public static void Stop(Process process) => Send(process, StopNumber);

    /// <summary>Resumes a paused process. Does nothing if it has exited.</summary>
    public static void Continue(Process process) => Send(process, ContinueNumber);

    /// <summary>Asks a process to shut down gracefully. Does nothing if it has exited.</summary>
    public static void Terminate(Process process) => Send(process, TerminateNumber);

    private static void Send(Process process, int signal)
    {
        // Check first, because the id of an exited process may have been reused.
        if (!process.HasExited && SendSignal(process.Id, signal) != 0 && Marshal.GetLastPInvokeError() is not NoSuchProcess and var error)
        {
            throw new Win32Exception(error);
        }
    }

    // int kill(pid_t pid, int sig): signal.h.
    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SendSignal(int process, int signal);
}
