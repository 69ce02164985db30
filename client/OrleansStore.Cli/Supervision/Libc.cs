using System.Runtime.InteropServices;

namespace OrleansStore.Cli.Supervision;

/// <summary>The process functions of the C library that .NET does not offer. Numbers are those of Linux and macOS.</summary>
internal static class Libc
{
    public const int SigHup = 1;
    public const int SigInt = 2;
    public const int SigQuit = 3;
    public const int SigKill = 9;
    public const int SigPipe = 13;
    public const int SigTerm = 15;
    public const int SigTtin = 21;
    public const int SigTtou = 22;

    public const nint DefaultAction = 0;
    public const nint IgnoreAction = 1;

    public const int NoSuchFile = 2;
    public const int Interrupted = 4;
    public const int NotExecutableFormat = 8;
    public const int AccessDenied = 13;
    public const int NotADirectory = 20;

    public static int SigChld => OperatingSystem.IsLinux() ? 17 : 20;

    public static int SigTstp => OperatingSystem.IsLinux() ? 20 : 18;

    public static int SigCont => OperatingSystem.IsLinux() ? 18 : 19;

    /// <summary>Sends a signal to a process, or to a process group if the id is negative. Returns false if no process received it.</summary>
    public static bool TrySignal(int target, int signal) => Kill(target, signal) == 0;

    [DllImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern nint SetSignalAction(int signal, nint action);

    [DllImport("libc", EntryPoint = "waitpid", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int WaitForChild(int process, out int status, int options);

    [DllImport("libc", EntryPoint = "setsid", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int CreateSession();

    [DllImport("libc", EntryPoint = "getpgrp")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int GetProcessGroup();

    [DllImport("libc", EntryPoint = "tcgetpgrp")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int GetForegroundGroup(int terminal);

    [DllImport("libc", EntryPoint = "posix_spawn")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int Spawn(out int process, byte[] path, long[] fileActions, long[] attributes, nint[] arguments, nint[] environment);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int InitFileActions([In, Out] long[] fileActions);

    [DllImport("libc", EntryPoint = "posix_spawn_file_actions_addclose")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int AddCloseAction([In, Out] long[] fileActions, int descriptor);

    [DllImport("libc", EntryPoint = "posix_spawnattr_init")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int InitAttributes([In, Out] long[] attributes);

    [DllImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int SetFlags([In, Out] long[] attributes, short flags);

    [DllImport("libc", EntryPoint = "posix_spawnattr_setsigdefault")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int SetDefaultSignals([In, Out] long[] attributes, ulong[] signals);

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Kill(int target, int signal);
}
