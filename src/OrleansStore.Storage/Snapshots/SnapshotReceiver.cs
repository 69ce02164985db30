using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Snapshots;

/// <summary>Stages a snapshot that arrives in chunks.</summary>
/// <remarks>
/// Progress is not recorded separately. After a restart, the staged file is scanned from its start, and all complete, valid blocks count as received. A staged
/// file can therefore be resumed safely even if it was never synced.
/// </remarks>
internal sealed class SnapshotReceiver(ISnapshotStaging store, IFile file, SnapshotDescriptor announced, long nextOffset) : ISnapshotReceiver
{
    private bool _isFinished;

    public long NextOffset { get; private set; } = nextOffset;

    public async ValueTask<bool> TryWriteAsync(long offset, ReadOnlyMemory<byte> chunk, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfZero(chunk.Length, nameof(chunk));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(chunk.Length, ISnapshotReceiver.MaxChunkBytes, nameof(chunk));
        cancellationToken.ThrowIfCancellationRequested();
        if (offset != NextOffset || _isFinished)
        {
            return false;
        }

        if (offset + chunk.Length > announced.SizeBytes)
        {
            throw new ArgumentException($"The chunk ends at {offset + chunk.Length}, but {announced.SizeBytes} bytes were announced.", nameof(chunk));
        }

        try
        {
            await store.WriteAsync(file, offset, chunk);
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.DiskFull)
        {
            // After other errors, the partial file is kept for the next transfer. On a full disk, freeing its space matters more.
            _isFinished = true;
            await store.DiscardAsync(file);
            throw;
        }
        catch (ObjectDisposedException closed) when (_isFinished)
        {
            throw Ended(closed);
        }

        NextOffset = _isFinished ? throw Ended(reason: null) : offset + chunk.Length;
        return true;
    }

    public async ValueTask<SnapshotDescriptor> CommitAsync()
    {
        if (_isFinished || NextOffset != announced.SizeBytes)
        {
            throw new InvalidOperationException($"Only {NextOffset} of {announced.SizeBytes} bytes have arrived, or the transfer has already ended.");
        }

        _isFinished = true;
        try
        {
            if (announced.TableMark != 0)
            {
                throw new CorruptionException(file.Path, 0, "a full snapshot", "one that refers to the tables of its sender");
            }

            await store.VerifyAsync(file, announced);
        }
        catch
        {
            await store.DiscardAsync(file);
            throw;
        }

        return await store.SwitchAsync(file, announced);
    }

    public ValueTask DisposeAsync()
    {
        if (_isFinished)
        {
            return ValueTask.CompletedTask;
        }

        _isFinished = true;
        return file.DisposeAsync();
    }

    private static StoreException Ended(Exception? reason) =>
        new(ErrorCode.Unavailable, "The transfer was ended during a write, for example because its bucket was deleted.", isTransient: true, reason);
}
