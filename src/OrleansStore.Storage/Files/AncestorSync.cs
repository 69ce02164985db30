namespace OrleansStore.Storage.Files;

/// <summary>Makes the name of a folder durable. This process, or one that was killed, may have just created any folder above it.</summary>
internal static class AncestorSync
{
    // EINVAL and EROFS have the same numbers on Linux and macOS. ENOTSUP does not.
    private const int InvalidArgument = 22;
    private const int ReadOnlyFileSystem = 30;
    private const int LinuxNotSupported = 95;
    private const int BsdNotSupported = 45;

    /// <summary>Syncs the folders above a path, up to the first one in which this process cannot have created anything.</summary>
    public static async ValueTask SyncAncestorsAsync(this IFileSystem files, string path)
    {
        while (path.Length > 0 && path != "/" && await files.TrySyncParentAsync(path))
        {
            path = FilePath.Parent(path);
        }
    }

    /// <returns>False if this process may not read the parent, or if its file system is read-only or has no sync, as an immutable root image does.</returns>
    public static async ValueTask<bool> TrySyncParentAsync(this IFileSystem files, string path)
    {
        try
        {
            await files.SyncDirectoryAsync(FilePath.Parent(path));
            return true;
        }
        catch (Exception failure) when (failure is UnauthorizedAccessException || (failure is IOException && HasNoSync(failure.HResult)))
        {
            return false;
        }
    }

    private static bool HasNoSync(int error) =>
        error is InvalidArgument or ReadOnlyFileSystem || error == (OperatingSystem.IsLinux() ? LinuxNotSupported : BsdNotSupported);
}
