using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Folders;

/// <summary>Stores the keyring in a locked data folder.</summary>
/// <param name="files">The file system.</param>
/// <param name="folder">The path of the folder.</param>
/// <param name="exists">Whether the file existed when the folder was locked.</param>
internal sealed class KeyringFile(IFileSystem files, string folder, bool exists) : IKeyringStore
{
    public const string Name = "KEYRING";

    // The file is read only once. After a failed replacement it may show a key that is not durable, and that key must not be used.
    private byte[]? _durable;

    public string Location => folder;

    public async ValueTask<byte[]?> ReadAsync(CancellationToken cancellationToken)
    {
        if (exists && _durable is null)
        {
            // A process that was killed may have renamed the file without syncing the folder.
            await files.SyncDirectoryAsync(folder);
            await using var file = await files.OpenAsync(FilePath.Join(folder, Name), FileOpenMode.Read);
            var bytes = new byte[KeyringFormat.MaxBytes];
            _durable = bytes[..await file.ReadAsync(0, bytes)];
        }

        return _durable;
    }

    public async ValueTask<bool> TryReplaceAsync(byte[]? expected, byte[] keyring, DataKey current, CancellationToken cancellationToken)
    {
        try
        {
            await files.ReplaceAsync(folder, Name, keyring);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            var code = exception is DiskFullException ? ErrorCode.DiskFull : ErrorCode.Unavailable;
            throw new StoreException(code, $"Writing the keyring in {folder} failed: {exception.Message}", isTransient: true, exception);
        }

        _durable = keyring;
        return true;
    }
}
