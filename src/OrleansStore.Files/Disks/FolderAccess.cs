using Microsoft.Extensions.Logging;
using OrleansStore.Storage.Files;

namespace OrleansStore.Files.Disks;

/// <summary>Runs the file operations of one disk on its threads, and translates their errors. Safe for concurrent use.</summary>
internal sealed partial class FolderAccess(string root, DiskEnvironment environment)
{
    // A sync blocks its thread for long. Reads have their own threads, so that they never queue behind syncs.
    private const int ReadThreads = 8;
    private const int WriteThreads = 16;

    private readonly TaskScheduler _reads = environment.Scheduler ?? new DiskThreads("block reads", ReadThreads);
    private readonly TaskScheduler _writes = environment.Scheduler ?? new DiskThreads("block writes", WriteThreads);
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private int _running;
    private bool _isClosed;

    public IFileSystem Files => environment.Files;

    public FolderLayout Layout { get; } = new(root);

    public DiskState State { get; } = new(root);

    public static bool IsFileError(Exception exception) => exception is IOException or UnauthorizedAccessException;

    public static bool IsMissing(Exception exception) => exception is FileNotFoundException or DirectoryNotFoundException;

    /// <summary>Runs work that syncs nothing. Cancellation has an effect only before the work begins.</summary>
    public ValueTask<T> ReadAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken) => RunAsync(_reads, work, cancellationToken);

    /// <summary>Runs work that changes files. Cancellation has an effect only before the work begins.</summary>
    public async ValueTask WriteAsync(Func<Task> work, CancellationToken cancellationToken) => await RunAsync(
        _writes,
        async () =>
        {
            await work();
            return true;
        },
        cancellationToken);

    /// <summary>Marks the disk as failed, unless the error of a write is one that passes: no space, no file handle, or a folder that was removed.</summary>
    public void NoteWriteError(Exception error)
    {
        if (!IsFull(error) && !HandleShortage.IsReasonOf(error) && !IsMissing(error) && State.NoteFailure(error.Message))
        {
            LogFailed(environment.Logger, root, error.Message);
        }
    }

    /// <summary>Refuses further work, and waits for the work that is running.</summary>
    public Task CloseAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
            return _running == 0 ? Task.CompletedTask : _idle.Task;
        }
    }

    private static bool IsFull(Exception error) => error is DiskFullException || (error is IOException other && DiskFullException.IsReasonOf(other));

    private async ValueTask<T> RunAsync<T>(TaskScheduler scheduler, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _running = _isClosed ? throw new StoreException(ErrorCode.Unavailable, $"The disk {root} is closed.", isTransient: true) : _running + 1;
        }

        try
        {
            return await Task.Factory.StartNew(work, cancellationToken, TaskCreationOptions.DenyChildAttach, scheduler).Unwrap();
        }
        catch (Exception exception) when (IsFileError(exception))
        {
            throw IsFull(exception)
                ? new StoreException(ErrorCode.DiskFull, $"The disk {root} has no space left. Delete files or add a disk.", isTransient: true, exception)
                : new StoreException(ErrorCode.Unavailable, $"An operation on the disk {root} failed: {exception.Message}", isTransient: true, exception);
        }
        finally
        {
            lock (_gate)
            {
                if (--_running == 0 && _isClosed)
                {
                    _idle.TrySetResult();
                }
            }
        }
    }

    [LoggerMessage(
        9100, LogLevel.Error, "A write to the disk {Location} failed: {Reason}. The disk accepts no new blocks and will be drained. Check the device")]
    private static partial void LogFailed(ILogger logger, string location, string reason);
}
