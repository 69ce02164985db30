using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace OrleansStore.Storage.Files;

/// <summary>
/// Calls flock(2) directly. .NET takes no lock if <c>DOTNET_SYSTEM_IO_DISABLEFILELOCKING</c> is set, and reports success if the file system does not support
/// locking.
/// </summary>
/// <remarks>.NET takes the same lock for <see cref="FileShare.None"/>, so processes that use either method exclude each other.</remarks>
internal static class NativeLock
{
    // LOCK_EX | LOCK_NB, and EINTR; the same numbers on Linux and macOS.
    private const int ExclusiveAtOnce = 2 | 4;
    private const int Interrupted = 4;

    // EWOULDBLOCK.
    private const int LinuxWouldBlock = 11;
    private const int BsdWouldBlock = 35;

    /// <summary>Whether an operating system error means that another handle holds the lock.</summary>
    public static bool IsTaken(int error) => error == (OperatingSystem.IsLinux() ? LinuxWouldBlock : BsdWouldBlock);

    /// <summary>Takes an exclusive lock on an open file. The lock lasts until the handle is closed or the process exits.</summary>
    /// <returns>False if another handle holds the lock.</returns>
    /// <exception cref="IOException">The operating system cannot lock this file.</exception>
    public static bool TryTake(SafeFileHandle file, string path)
    {
        while (Lock(file, ExclusiveAtOnce) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (IsTaken(error))
            {
                return false;
            }

            if (error != Interrupted)
            {
                throw new IOException($"flock of {path} failed: {Marshal.GetPInvokeErrorMessage(error)}", error);
            }
        }

        return true;
    }

    // int flock(int fd, int operation): sys/file.h.
#pragma warning disable SYSLIB1054 // The generated form needs unsafe code in the whole project.
    [DllImport("libc", EntryPoint = "flock", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Lock(SafeFileHandle file, int operation);
#pragma warning restore SYSLIB1054
}
