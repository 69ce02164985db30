using OrleansStore.Cli.Inputs;

namespace OrleansStore.Cli.Transfer;

/// <summary>Handles the destination of an export. A device or pipe is written directly, a file is replaced as a whole, and a symbolic link is kept.</summary>
internal static class ExportFile
{
    /// <summary>
    /// Opens the path if it is a device or a pipe. Returns null for a regular file or a missing path. Opening a pipe blocks until it has a reader.
    /// </summary>
    public static FileStream? TryOpenDevice(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        FileStream found;
        try
        {
            found = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        }
        catch (UnauthorizedAccessException)
        {
            // Permission to replace a file does not imply permission to write to it.
            return null;
        }

        if (IsDevice(found))
        {
            return found;
        }

        found.Dispose();
        return null;
    }

    /// <summary>Creates a file that only its owner can read. An existing one is deleted first, because another user may have it open.</summary>
    public static FileStream CreatePrivate(string path)
    {
        File.Delete(path);
        return PrivateFile.Open(path);
    }

    /// <summary>Returns the file to replace, which is the final target if the path is a symbolic link.</summary>
    public static string Resolve(string path) => new FileInfo(path).LinkTarget is null ? path : File.ResolveLinkTarget(path, returnFinalTarget: true)!.FullName;

    // .NET does not expose the type of a file. Only a regular file allows setting its length. A non-empty one is regular and must not be truncated.
    private static bool IsDevice(FileStream found)
    {
        if (!found.CanSeek)
        {
            return true;
        }

        if (found.Length > 0)
        {
            return false;
        }

        try
        {
            found.SetLength(0);
            return false;
        }
        catch (Exception e) when (e is IOException or ArgumentException or NotSupportedException)
        {
            return true;
        }
    }
}
