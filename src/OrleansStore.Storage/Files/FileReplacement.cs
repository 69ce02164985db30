namespace OrleansStore.Storage.Files;

/// <summary>Replaces small files atomically.</summary>
public static class FileReplacement
{
    /// <summary>The suffix of an incomplete file. Such files are removed when the folder is opened.</summary>
    public const string TemporarySuffix = ".tmp";

    /// <summary>Atomically creates a file or replaces its content. The change is durable on completion.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="folder">The folder that holds the file.</param>
    /// <param name="name">The file name.</param>
    /// <param name="content">The new content.</param>
    /// <exception cref="DiskFullException">The disk is full. The file is unchanged.</exception>
    /// <exception cref="IOException">An IO operation failed. Whether the file has the old or the new content is unknown until the folder is
    /// reopened.</exception>
    public static async ValueTask ReplaceAsync(this IFileSystem files, string folder, string name, ReadOnlyMemory<byte> content)
    {
        ArgumentNullException.ThrowIfNull(files);
        var path = FilePath.Join(folder, name);
        await using (var file = await files.OpenAsync(path + TemporarySuffix, FileOpenMode.Create))
        {
            await file.WriteAsync(0, content);
            await file.SyncAsync();
        }

        await files.RenameAsync(path + TemporarySuffix, path);
        await files.SyncDirectoryAsync(folder);
    }
}
