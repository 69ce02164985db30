using OrleansStore.Storage.Encryption;

namespace OrleansStore.Archive.Targets;

/// <summary>Reads the file of <c>--backup-key-file</c>, which has the format of <see cref="MasterKeys"/>.</summary>
internal static class BackupKeyFile
{
    /// <exception cref="FormatException">The file cannot be read or has no valid keys. The message never quotes a key.</exception>
    public static MasterKeys Read(string path)
    {
        var buffer = new byte[MasterKeys.MaxTextBytes + 1];
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
            return MasterKeys.Parse(buffer.AsSpan(0, file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)), $"The backup key file {path}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The name is left out, because a common mistake is to pass the key itself.
            var reason = failure is UnauthorizedAccessException ? "is a folder, or this process may not read it" : "does not exist or cannot be read";
            throw new FormatException($"The file that --backup-key-file names {reason}.");
        }
        finally
        {
            Array.Clear(buffer);
        }
    }
}
