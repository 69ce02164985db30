using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace OrleansStore.Storage.Files;

/// <summary>Provides the fsync behavior that .NET lacks: it syncs directories, which .NET cannot open as files, and it reports every failure.</summary>
/// <remarks>
/// <para>The class calls <c>open(path, O_RDONLY)</c>, <c>fsync</c>, <c>fdatasync</c> and <c>close</c> from the C library on Linux and macOS. O_RDONLY is 0 on
/// both. <c>open</c> takes a third, variadic argument only with O_CREAT, so the fixed signature is correct for every ABI.</para>
/// <para>Directories are not synced on Windows. NTFS journals directory entries itself and has no such call, so a rename becomes durable only some seconds
/// after it returns. For that reason, Windows is not supported in production.</para>
/// </remarks>
internal static class NativeSync
{
    private const int ReadOnly = 0;

    // EACCES and EINTR; the same numbers on Linux and macOS.
    private const int AccessDenied = 13;
    private const int Interrupted = 4;

    /// <summary>Makes the content and length of a file durable.</summary>
    /// <remarks>
    /// <para>Uses <c>fdatasync</c>, because <c>fsync</c> would also write the modification time, which the store never reads, through the file system's
    /// journal.</para>
    /// <para><see cref="RandomAccess.FlushToDisk"/> treats EROFS, EINVAL and ENOTSUP as success. A file system that has become read-only after an error fails
    /// in exactly this way, while the latest writes exist only in memory. The method is still used on systems other than Linux, because on macOS it also
    /// flushes the drive's cache, which fsync does not.</para>
    /// </remarks>
    /// <exception cref="IOException">The data is not durable and may never be (invariant "a failed fsync is final").</exception>
    public static void SyncFile(SafeFileHandle file, string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        while (SyncData(file) != 0)
        {
            if (Marshal.GetLastPInvokeError() != Interrupted)
            {
                throw Failure("fdatasync", $"file {path}");
            }
        }
    }

    /// <summary>Makes the entries of a directory durable.</summary>
    public static void SyncDirectory(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        var descriptor = Open(directory.Length == 0 ? "." : directory, ReadOnly);
        if (descriptor < 0)
        {
            throw Marshal.GetLastPInvokeError() == AccessDenied
                ? new UnauthorizedAccessException($"open of directory {directory} failed: {Marshal.GetLastPInvokeErrorMessage()}")
                : Failure("open", $"directory {directory}");
        }

        try
        {
            if (Fsync(descriptor) != 0)
            {
                throw Failure("fsync", $"directory {directory}");
            }
        }
        finally
        {
            // Nothing was written through this descriptor, so a failed close loses nothing.
            _ = Close(descriptor);
        }
    }

    // Store the error number in HResult, as .NET does in its own exceptions.
    private static IOException Failure(string call, string what) =>
        new($"{call} of {what} failed: {Marshal.GetLastPInvokeErrorMessage()}", Marshal.GetLastPInvokeError());

    // The classic attribute rather than the source generator: the generated form needs unsafe code in the whole project.
#pragma warning disable SYSLIB1054
    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Fsync(int descriptor);

    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SyncData(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "close", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Close(int descriptor);
#pragma warning restore SYSLIB1054
}
