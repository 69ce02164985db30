using OrleansStore.Files.Blocks;
using OrleansStore.Storage.Files;

namespace OrleansStore.Files.Disks;

/// <summary>Writes a copy under a temporary name, syncs it, renames it and syncs its folder. So a file with the name of a copy is always complete.</summary>
/// <remarks>The disk has admitted the copy and registered the writer. Disposing of the writer ends both.</remarks>
internal sealed class FolderCopyWriter(FolderAccess access, FolderShards shards, CopyName copy, BlockShape block, bool isCached) : ICopyWriter
{
    // For less than this, the cache costs little, and direct I/O would add a wait for the device before the sync.
    private const int MinUncachedBytes = 1 << 20;

    private readonly byte[] _head = CopyFile.CreateHead(block);
    private (IFile File, FolderSync Folder)? _open;
    private PageAppender? _appender;
    private int _frameCount;
    private int _frameBytes;
    private bool _isPlaintext;
    private bool _isCommitted;
    private bool _isBroken;
    private bool _isDisposed;

    public ValueTask WriteAsync(ReadOnlyMemory<Frame> frames, CancellationToken cancellationToken) => RunAsync(frames, isLast: false, cancellationToken);

    public ValueTask CommitAsync(ReadOnlyMemory<Frame> frames, CancellationToken cancellationToken) => RunAsync(frames, isLast: true, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        try
        {
            if (!_isCommitted && _open is (var file, _))
            {
                await file.DisposeAsync();
                await access.WriteAsync(() => access.Files.DeleteAsync(access.Layout.TemporaryPathOf(copy)).AsTask(), CancellationToken.None);
            }
        }
        catch (StoreException)
        {
            // The disk is closed or broken. The next sweep removes the file, and reports it if that fails too.
        }
        finally
        {
            shards.RemoveWriter(copy);
            access.State.EndWrite(block.MaxEncodedBytes, _isCommitted ? _head.Length + _frameBytes : 0);
            if (_isPlaintext)
            {
                access.State.Plaintext!.EndWrite(block);
            }
        }
    }

    private async ValueTask RunAsync(ReadOnlyMemory<Frame> frames, bool isLast, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_isDisposed || _isBroken || _isCommitted, this);
        block.RequireNext(_frameCount, frames.Length, isLast);
        _isBroken = true;
        _isPlaintext = _isPlaintext || access.State.Plaintext?.TryBeginWrite(block, frames.Span) == true;
        await access.WriteAsync(() => WriteFilesAsync(frames, isLast), cancellationToken);
        (_isBroken, _isCommitted) = (false, isLast);
    }

    private async Task WriteFilesAsync(ReadOnlyMemory<Frame> frames, bool isLast)
    {
        try
        {
            var (file, folder) = _open ??= await shards.CreateAsync(copy);
            if (_appender is null && !isCached && block.Length >= MinUncachedBytes)
            {
                file.BypassCache();
                _appender = new PageAppender(file.WriteAsync, _head.Length);
            }

            for (var i = 0; i < frames.Length; i++)
            {
                var bytes = frames.Span[i].Bytes;
                await (_appender?.AppendAsync(bytes, hasMore: i < frames.Length - 1) ?? file.WriteAsync(_head.Length + _frameBytes, bytes));
                _frameBytes += bytes.Length;
                CopyFile.SetOffset(_head, ++_frameCount, _head.Length + _frameBytes);
            }

            if (isLast)
            {
                await (_appender?.FinishAsync() ?? default);
                await file.WriteAsync(0, _head);
                await file.SyncAsync();
                await file.DisposeAsync();

                // If the folder's sync fails, the copy stays. It is complete but never named, so the sweep removes it.
                await access.Files.RenameAsync(file.Path, access.Layout.PathOf(copy));
                await folder.SyncAsync();
            }
        }
        catch (Exception exception) when (FolderAccess.IsFileError(exception))
        {
            access.NoteWriteError(exception);
            throw;
        }
    }
}
