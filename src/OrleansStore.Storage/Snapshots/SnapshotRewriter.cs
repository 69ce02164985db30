using OrleansStore.Diagnostics;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Snapshots;

/// <summary>Moves snapshot files to the current key, one file per call. Used by one caller at a time.</summary>
internal sealed class SnapshotRewriter(FileSnapshotStore store, EncryptedFileSystem files)
{
    private Queue<string> _outdated = [];

    /// <summary>Rewrites the newest snapshot of a bucket, or deletes an older or half-received one.</summary>
    /// <param name="requireSpace">Throws if there is no space for a copy.</param>
    /// <param name="cancellationToken">Cancels the copy.</param>
    /// <returns>The size of the file, or 0 if no file can be rewritten now.</returns>
    public async ValueTask<long> RewriteNextAsync(Action requireSpace, CancellationToken cancellationToken)
    {
        if (NextOutdated() is not var (path, bytes))
        {
            return 0;
        }

        var directory = FilePath.Parent(path);
        var isBucket = SnapshotNames.TryParseBucket(directory[(directory.LastIndexOf('/') + 1)..], out var bucket);
        Invariant.Check(isBucket, $"the snapshot file {path} is not in the folder of a bucket");
        if (await store.DeleteUnlessNewestAsync(bucket, path, () => OutdatedBytesOf(path) > 0) is { } newest)
        {
            requireSpace();
            try
            {
                await CopyAsync(newest, cancellationToken);
            }
            catch (StoreException reason) when (reason.IsTransient && store.Newest(bucket) != newest)
            {
                // The bucket has replaced or removed the snapshot in the meantime, so no copy is needed.
            }
        }

        return bytes;
    }

    // A transfer that its sender has abandoned stays open, so it is not waited for. One that is still running fails at its commit and starts again.
    private long OutdatedBytesOf(string path) =>
        files.OutdatedBytesOf(path, evenIfBeingWritten: path.EndsWith(SnapshotNames.IncomingSuffix, StringComparison.Ordinal));

    private (string Path, long Bytes)? NextOutdated()
    {
        for (var pass = 0; pass < 2; pass++)
        {
            while (_outdated.TryDequeue(out var path))
            {
                if (OutdatedBytesOf(path) is > 0 and var bytes)
                {
                    return (path, bytes);
                }
            }

            _outdated = new Queue<string>(files.ListOutdated());
        }

        return null;
    }

    private async ValueTask CopyAsync(SnapshotDescriptor snapshot, CancellationToken cancellationToken)
    {
        await using var source = await store.OpenAsync(snapshot, cancellationToken);
        var copy = await store.CreateTemporaryAsync(snapshot.Bucket, snapshot.Revision, snapshot.SizeBytes, SpaceUse.Snapshot);
        try
        {
            var buffer = new byte[EncryptedFile.FrameContentBytes];
            for (long offset = 0; await source.ReadStoredAsync(offset, buffer, cancellationToken) is > 0 and var read; offset += read)
            {
                await store.WriteAsync(copy, offset, buffer.AsMemory(0, read));
            }

            await store.VerifyAsync(copy, snapshot);
            await store.ReplaceIfNewestAsync(copy, snapshot);
        }
        finally
        {
            // After a replacement, the temporary name no longer exists.
            await store.DiscardAsync(copy);
        }
    }
}
