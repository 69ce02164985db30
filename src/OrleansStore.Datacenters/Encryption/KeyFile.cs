namespace OrleansStore.Datacenters.Encryption;

/// <summary>Reads the operator's file of master keys, and checks how well it is protected.</summary>
/// <remarks>The file is not opened through the storage's file system, which would change its permissions.</remarks>
internal static class KeyFile
{
    private const UnixFileMode ReadableByOthers = UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>Reads the whole file. The caller clears the bytes after use.</summary>
    /// <returns>The content, and whether it can be read again. That is not so for a pipe.</returns>
    /// <exception cref="IOException">The file cannot be read or is too long.</exception>
    public static (byte[] Content, bool IsRegular) Read(string path, int maxBytes)
    {
        var buffer = new byte[maxBytes + 1];
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            var length = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            return length <= maxBytes ? (buffer[..length], file.CanSeek) : throw new IOException($"it has more than {maxBytes} bytes");
        }
        catch (IOException reason) when (reason is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new IOException("it does not exist", reason);
        }
        catch (UnauthorizedAccessException reason)
        {
            throw new IOException(Directory.Exists(path) ? "it is a folder" : "this process has no permission to read it", reason);
        }
        finally
        {
            Array.Clear(buffer);
        }
    }

    /// <summary>Describes how the key could reach someone who should not have it.</summary>
    /// <param name="path">The key file, which exists.</param>
    /// <param name="dataDirectory">The folder that holds the data folders, or null if the data is in a database.</param>
    public static IEnumerable<string> FindRisks(string path, string? dataDirectory)
    {
        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & ReadableByOthers) != 0)
        {
            yield return $"Other users can read the encryption key file {path}. Restrict it with: chmod 600 {path}";
        }

        if (dataDirectory is not null && IsInside(Resolve(path), Resolve(dataDirectory)))
        {
            yield return $"The encryption key file {path} is inside the data folder {Path.GetFullPath(dataDirectory)}, so a copy of that folder includes " +
                "the key. Move the file to another volume.";
        }
    }

    private static bool IsInside(string file, string folder) =>
        file.StartsWith(Path.EndsInDirectorySeparator(folder) ? folder : folder + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    /// <summary>Returns the absolute path, with the symbolic links in all of its parts resolved.</summary>
    private static string Resolve(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(full) is not { } parent)
        {
            return full;
        }

        var entry = new FileInfo(Path.Join(Resolve(parent), Path.GetFileName(full)));
        return entry.LinkTarget is null ? entry.FullName : Resolve(entry.ResolveLinkTarget(returnFinalTarget: true)!.FullName);
    }
}
