using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace OrleansStore.Storage.Files;

/// <summary>Keeps a file out of the page cache, for which .NET has no calls. It does nothing on systems other than 64-bit Linux.</summary>
internal static class NativeCache
{
    /// <summary>The alignment that direct I/O needs on common file systems.</summary>
    public const int PageBytes = 4096;

    // POSIX_FADV_DONTNEED, F_GETFL, F_SETFL and EINVAL.
    private const int DoNotNeed = 4;
    private const int GetFlags = 3;
    private const int SetFlags = 4;
    private const int InvalidArgument = 22;

    // O_DIRECT, whose value depends on the processor; 0 where it is not used.
    private static readonly int Direct = !OperatingSystem.IsLinux() ? 0 : RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 0x4000,
        Architecture.Arm64 => 0x10000,
        _ => 0,
    };

    public static void Drop(SafeFileHandle file)
    {
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
        {
            // This is only advice. If the file system declines, reads come from the cache, and they are verified all the same.
            _ = Advise(file, 0, 0, DoNotNeed);
        }
    }

    /// <summary>Writes with direct I/O. No other call may use the handle meanwhile. The data still needs a sync.</summary>
    /// <returns>False if the file system lacks direct I/O or the write is not aligned for it. The caller must then repeat the whole write.</returns>
    /// <exception cref="IOException">The write failed for another reason.</exception>
    public static bool TryWriteDirectly(SafeFileHandle file, ReadOnlySpan<byte> data, long offset)
    {
        var flags = Direct == 0 || (offset | (long)data.Length) % PageBytes != 0 ? -1 : Control(file, GetFlags, 0);
        if (flags < 0 || Control(file, SetFlags, flags | Direct) != 0)
        {
            return false;
        }

        try
        {
            RandomAccess.Write(file, data, offset);
            return true;
        }
        catch (IOException reason) when (reason.HResult == InvalidArgument)
        {
            return false;
        }
        finally
        {
            // If this failed, the next write that is not aligned would report it.
            _ = Control(file, SetFlags, flags);
        }
    }

    // The source generator would need unsafe code in the whole project.
#pragma warning disable SYSLIB1054
    [DllImport("libc", EntryPoint = "posix_fadvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Advise(SafeFileHandle file, long offset, long length, int advice);

    [DllImport("libc", EntryPoint = "fcntl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Control(SafeFileHandle file, int command, int argument);
#pragma warning restore SYSLIB1054
}
