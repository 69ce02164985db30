using System.Runtime.InteropServices;

namespace OrleansStore.Storage.Files;

/// <summary>Counts the inodes of a volume, for which .NET has no call. It reports no limit on systems other than 64-bit Linux.</summary>
internal static class NativeInodes
{
    // struct statvfs begins with 64-bit fields in glibc and musl. These are the places of f_files and f_favail, and a size well above that of the whole.
    private const int TotalField = 5;
    private const int AvailableField = 7;
    private const int Fields = 32;

    // EINTR.
    private const int Interrupted = 4;

    /// <exception cref="IOException">The volume does not answer.</exception>
    public static InodeSpace Measure(string directory)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            return default;
        }

        var fields = new long[Fields];
        while (StatVfs(directory, fields) != 0)
        {
            if (Marshal.GetLastPInvokeError() is not Interrupted and var error)
            {
                throw new IOException($"statvfs of {directory} failed: {Marshal.GetPInvokeErrorMessage(error)}", error);
            }
        }

        // A file system without a limit reports 0 or -1.
        return fields[TotalField] > 0 && fields[AvailableField] >= 0 ? new InodeSpace(fields[AvailableField], fields[TotalField]) : default;
    }

    // The source generator would need unsafe code in the whole project.
#pragma warning disable SYSLIB1054
    [DllImport("libc", EntryPoint = "statvfs", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int StatVfs([MarshalAs(UnmanagedType.LPUTF8Str)] string path, [Out] long[] fields);
#pragma warning restore SYSLIB1054
}
