using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Log;
using OrleansStore.Storage.Snapshots;
using OrleansStore.Storage.Space;
using OrleansStore.Storage.Tables;

namespace OrleansStore.Storage.Folders;

/// <summary>Counts and rewrites the log segments, snapshots, tables and set-aside data of an encrypted folder.</summary>
/// <remarks>Set-aside data is never read again, so its keys are unknown. It counts as the oldest key, and is deleted when that key is replaced.</remarks>
internal sealed class EncryptedFolderData(
    DataFolder folder, Keyring keyring, WriteAheadLog log, LogEncryption segments, FileSnapshotStore snapshots, EncryptedFileSystem snapshotFiles,
    TableStore? tables, SpaceAccount space) : IEncryptedData
{
    private readonly SnapshotRewriter _rewriter = new(snapshots, snapshotFiles);
    private bool _isAsideGone;

    public ValueTask<IReadOnlyDictionary<uint, long>> CountBytesAsync(CancellationToken cancellationToken) =>
        GuardAsync<IReadOnlyDictionary<uint, long>>(async () =>
        {
            Dictionary<uint, long> bytes = [];
            if (await folder.MeasureAsideAsync() is > 0 and var aside)
            {
                bytes[keyring.State.OldestId] = aside;
            }

            segments.CountBytes(bytes);
            snapshotFiles.CountBytes(bytes);
            tables?.Catalog.CountBytes(bytes, keyring.State);
            return bytes;
        });

    public ValueTask<long> RewriteAsync(CancellationToken cancellationToken) => GuardAsync(async () =>
    {
        if (await DeleteAsideAsync() is > 0 and var aside)
        {
            return aside;
        }

        await space.CheckAsync();
        return await segments.RetireOldestAsync(RequireSpace, log.Wake, cancellationToken) is > 0 and var retired ? retired
            : await _rewriter.RewriteNextAsync(RequireSpace, cancellationToken) is > 0 and var rewritten ? rewritten
            : tables is null ? 0 : await tables.RewriteAsync(cancellationToken);
    });

    // The log's folder needs no sync: recovery deletes a segment that has come back, and does not read it.
    public async ValueTask SyncRemovalsAsync() => await GuardAsync(async () =>
    {
        await snapshotFiles.SyncChangesAsync(snapshots.SyncDeletionsAsync);
        await snapshots.SyncDirectoryAsync(folder.Path);
        return true;
    });

    private async ValueTask<long> DeleteAsideAsync()
    {
        if (_isAsideGone)
        {
            return 0;
        }

        var bytes = await folder.MeasureAsideAsync();
        await folder.RemoveAsideAsync();

        // No data is set aside while the storage is open.
        _isAsideGone = true;
        return bytes;
    }

    private void RequireSpace()
    {
        if (space.State != DiskSpaceState.Ample)
        {
            throw new StoreException(
                ErrorCode.DiskFull, $"The disk of {folder.Path} is too full to rewrite data with the current key. Free some space.", isTransient: true);
        }
    }

    private async ValueTask<T> GuardAsync<T>(Func<ValueTask<T>> call)
    {
        try
        {
            return log.Failure is { } failure ? throw failure : await call();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new StoreException(ErrorCode.Unavailable, $"The files in {folder.Path} cannot be used: {exception.Message}", isTransient: true, exception);
        }
    }
}
