using OrleansStore.Storage.Files;
using OrleansStore.Storage.Folders;

namespace OrleansStore.Datacenters.Identity;

/// <summary>A file that is read and replaced as a whole, in a data folder that this process has locked.</summary>
internal sealed class SmallFile(IFileSystem files, DataFolder folder, string name, int maxBytes)
{
    public string Path { get; } = FilePath.Join(folder.Path, name);

    /// <summary>Reads the content, or returns null if the file does not exist.</summary>
    /// <exception cref="CorruptionException">The file exceeds its size limit.</exception>
    public async ValueTask<byte[]?> ReadAsync()
    {
        await files.DeleteAsync(Path + FileReplacement.TemporarySuffix);
        if (!(await files.ListAsync(folder.Path)).Contains(name))
        {
            return null;
        }

        await using var file = await files.OpenAsync(Path, FileOpenMode.Read);
        var length = await file.GetLengthAsync();
        if (length > maxBytes)
        {
            throw new CorruptionException(Path, 0, $"at most {maxBytes} bytes", $"{length}");
        }

        folder.KeepSpaceToReplace(length);
        var bytes = new byte[length];
        var read = await file.ReadAsync(0, bytes);
        return bytes[..read];
    }

    /// <summary>Replaces the content, atomically; durable on completion.</summary>
    /// <exception cref="IOException">The operating system failed. The file may hold either content until the folder is reopened and read.</exception>
    public ValueTask WriteAsync(byte[] content)
    {
        folder.KeepSpaceToReplace(content.Length);
        return files.ReplaceAsync(folder.Path, name, content);
    }
}
