using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace OrleansStore.Storage.Files;

/// <summary>Calls fallocate(2) on 64-bit Linux. .NET allocates space only for new files, and does not report whether that has worked.</summary>
internal static class NativeAllocation
{
    /// <summary>Truncates a file, or extends it with allocated space. Its length afterwards shows how much the volume has granted.</summary>
    public static void Resize(SafeFileHandle file, long bytes)
    {
        if (bytes < RandomAccess.GetLength(file))
        {
            RandomAccess.SetLength(file, bytes);
        }
        else if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
        {
            _ = Allocate(file, mode: 0, offset: 0, bytes);
        }
    }

    // The source generator would need unsafe code in the whole project.
#pragma warning disable SYSLIB1054
    [DllImport("libc", EntryPoint = "fallocate")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Allocate(SafeFileHandle file, int mode, long offset, long length);
#pragma warning restore SYSLIB1054
}
