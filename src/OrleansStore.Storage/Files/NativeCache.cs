using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace OrleansStore.Storage.Files;

/// <summary>Removes a file from the page cache, for which .NET has no call. It does nothing on systems other than 64-bit Linux.</summary>
internal static class NativeCache
{
    // POSIX_FADV_DONTNEED.
    private const int DoNotNeed = 4;

    public static void Drop(SafeFileHandle file)
    {
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
        {
            // This is only advice. If the file system declines, reads come from the cache, and they are verified all the same.
            _ = Advise(file, 0, 0, DoNotNeed);
        }
    }

    // The source generator would need unsafe code in the whole project.
#pragma warning disable SYSLIB1054
    [DllImport("libc", EntryPoint = "posix_fadvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Advise(SafeFileHandle file, long offset, long length, int advice);
#pragma warning restore SYSLIB1054
}
