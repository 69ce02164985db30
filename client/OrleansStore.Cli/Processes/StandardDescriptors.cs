using System.Runtime.InteropServices;

namespace OrleansStore.Cli.Processes;

/// <summary>Detects standard streams that were closed when the process started, as with <c>&gt;&amp;-</c> in a shell.</summary>
/// <remarks>
/// The runtime reuses the number of a closed stream for one of its own pipes or files, so using the stream would hang or corrupt the runtime's state.
/// This file is also compiled into the server.
/// </remarks>
internal static class StandardDescriptors
{
    public const int Input = 0;
    public const int Output = 1;
    public const int Error = 2;

    private const int GetDescriptorFlags = 1;
    private const int CloseOnExec = 1;

    /// <summary>Whether the parent process passed this descriptor on. The runtime's own are close-on-exec, which an inherited one cannot be.</summary>
    public static bool IsInherited(int descriptor) =>
        OperatingSystem.IsWindows() || (Control(descriptor, GetDescriptorFlags) is >= 0 and var flags && (flags & CloseOnExec) == 0);

    [DllImport("libc", EntryPoint = "fcntl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Control(int descriptor, int command);
}
