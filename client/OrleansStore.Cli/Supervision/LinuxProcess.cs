using System.Runtime.InteropServices;
using System.Text;

namespace OrleansStore.Cli.Supervision;

/// <summary>Process settings that only Linux has. Each is a safeguard on top of the process group, so a sandbox that refuses one is tolerated.</summary>
internal static class LinuxProcess
{
    private const int SetName = 15;
    private const int SetChildSubreaper = 36;
    private const int SetStatusFlags = 4;
    private const int SetOwner = 8;
    private const int SetSignal = 10;
    private const int SignalDrivenIo = 0x2000;
    private const int CloseOnExec = 0x80000;

    /// <summary>Makes this process the parent of every descendant whose own parent exits, so that not even a daemon leaves its process tree.</summary>
    public static void AdoptOrphans() => _ = ControlProcess(SetChildSubreaper, 1, 0, 0, 0);

    /// <summary>Sets the name that <c>ps</c> shows and <c>killall</c> matches. Must be called on the main thread.</summary>
    public static void Rename(string name) => _ = ControlProcess(SetName, Encoding.ASCII.GetBytes(name + '\0'), 0, 0, 0);

    /// <summary>Has the kernel send SIGKILL to a process, or to a group if the id is negative, when this process ends for any reason.</summary>
    /// <remarks>
    /// PR_SET_PDEATHSIG reaches only a direct child and must be set between fork and exec. Signal-driven IO has neither limit: when one end of a pipe is
    /// closed, the kernel signals the owner of the other end. Both ends stay open in this process and both are armed, so the order of closing is irrelevant.
    /// </remarks>
    public static void KillOnExit(int target)
    {
        var ends = new int[2];
        if (CreatePipe(ends, CloseOnExec) != 0)
        {
            return;
        }

        foreach (var end in ends)
        {
            _ = ControlFile(end, SetOwner, target);
            _ = ControlFile(end, SetSignal, Libc.SigKill);
            _ = ControlFile(end, SetStatusFlags, SignalDrivenIo);
        }
    }

    [DllImport("libc", EntryPoint = "prctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ControlProcess(int option, nint second, nint third, nint fourth, nint fifth);

    [DllImport("libc", EntryPoint = "prctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ControlProcess(int option, byte[] second, nint third, nint fourth, nint fifth);

    [DllImport("libc", EntryPoint = "pipe2")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int CreatePipe([Out] int[] ends, int flags);

    [DllImport("libc", EntryPoint = "fcntl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ControlFile(int descriptor, int command, nint value);
}
