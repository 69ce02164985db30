using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace OrleansStore.Storage.Files;

/// <summary>
/// Prevents other users of the machine from reading stored data. Folders get mode 0700 and files get mode 0600, including those that an earlier release
/// created.
/// </summary>
/// <remarks>
/// Does nothing on Windows, on which a folder inherits the permissions of its parent. If the mode cannot be changed, because another user owns the file or the
/// file system has no modes, it is left as the administrator set it.
/// </remarks>
internal static class FileAccessRights
{
    private const UnixFileMode Others =
        UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
            | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Creates a folder and any missing parents, accessible only to the current user. An existing folder is restricted to that user.</summary>
    public static void CreateFolder(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
            return;
        }

        if (Path.GetDirectoryName(Path.GetFullPath(path)) is { } parent && !Directory.Exists(parent))
        {
            // The operating system applies the mode only to the last folder of the path.
            CreateFolder(parent);
        }

        Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        TryRestrictFolder(path);
    }

    /// <summary>Restricts an open file to the current user.</summary>
    public static void RestrictFile(SafeFileHandle file)
    {
        if (!OperatingSystem.IsWindows())
        {
            TryRestrictFile(file);
        }
    }

    [UnsupportedOSPlatform("windows")]
    private static void TryRestrictFolder(string path) => TryRestrict(path, File.GetUnixFileMode, File.SetUnixFileMode);

    [UnsupportedOSPlatform("windows")]
    private static void TryRestrictFile(SafeFileHandle file) => TryRestrict(file, File.GetUnixFileMode, File.SetUnixFileMode);

    [UnsupportedOSPlatform("windows")]
    private static void TryRestrict<T>(T target, Func<T, UnixFileMode> read, Action<T, UnixFileMode> write)
    {
        try
        {
            if (read(target) is var mode && (mode & Others) != 0)
            {
                write(target, mode & ~Others);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // This process cannot change the mode; see the remarks.
        }
    }
}
