using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Files.Disks;

/// <summary>Syncs one folder for many writers. All that arrive during a sync share the next one. Safe for concurrent use.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle is never used has nothing to release.")]
internal sealed class FolderSync(FolderAccess access, string folder)
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private long _begun;
    private long _succeeded;

    /// <summary>Returns when all changes of names that were made before the call are durable.</summary>
    /// <exception cref="IOException">The sync failed, or the disk has failed.</exception>
    public async ValueTask SyncAsync()
    {
        // A sync that has already begun may have missed the caller's change.
        var needed = Volatile.Read(ref _begun) + 1;
        await _turn.WaitAsync();
        try
        {
            // After a failed sync the kernel may consider the lost changes written, so the success of a later one proves nothing.
            if (access.State.Failure is { } failure)
            {
                throw new IOException(failure);
            }

            if (_succeeded < needed)
            {
                var number = Interlocked.Increment(ref _begun);
                await access.Files.SyncDirectoryAsync(folder);
                _succeeded = number;
            }
        }
        catch (Exception exception) when (FolderAccess.IsFileError(exception))
        {
            access.NoteWriteError(exception);
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }
}
