using OrleansStore.Storage.Files;

namespace OrleansStore.Files.Disks;

/// <summary>Reads the small files in the root of a disk.</summary>
internal static class SmallFiles
{
    /// <summary>Returns the first bytes of a file, or null if it does not exist.</summary>
    public static async ValueTask<byte[]?> TryReadAsync(this IFileSystem files, string path, int maxBytes)
    {
        try
        {
            await using var file = await files.OpenAsync(path, FileOpenMode.Read);
            var bytes = new byte[maxBytes];
            return bytes[..await file.ReadAsync(0, bytes)];
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
