using System.Runtime.InteropServices;

namespace OrleansStore.Storage.Files;

/// <summary>Measures the volume that holds a directory.</summary>
internal static class VolumeSpace
{
    /// <exception cref="IOException">The directory does not exist, or its volume does not answer.</exception>
    public static DiskSpace Measure(string directory)
    {
        var path = Path.GetFullPath(directory);
        if (!OperatingSystem.IsWindows())
        {
            var drive = new DriveInfo(path);
            return NativeVolume.AddTo(new DiskSpace(drive.AvailableFreeSpace, drive.TotalSize), path);
        }

        // On Windows, DriveInfo takes only the drive letter. It refuses a UNC path, and measures the wrong volume below a mounted folder.
        return GetDiskFreeSpace(Path.EndsInDirectorySeparator(path) ? path : path + Path.DirectorySeparatorChar, out var available, out var total, out _)
            ? new DiskSpace(available, total)
            : throw new IOException($"The free space of {path} cannot be measured: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [DllImport("kernel32", EntryPoint = "GetDiskFreeSpaceExW", CharSet = CharSet.Unicode, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static extern bool GetDiskFreeSpace(string directory, out long available, out long total, out long free);
}
