using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Archive.Targets;

/// <summary>Runs the reads, or the changes, of one backup folder on a limited number of threads. Safe for concurrent use.</summary>
/// <remarks>File operations block, and a network volume can block for ever. They must neither occupy the thread pool, nor keep their callers waiting.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore holds no resource, because its wait handle is never used.")]
internal sealed class FolderThreads(string folder)
{
    private const int MaxThreads = 32;
    private const TaskCreationOptions OwnThread = TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;

    // EEXIST, ENOTDIR and EROFS on Linux and macOS.
    private const int Exists = 17;
    private const int NotAFolder = 20;
    private const int ReadOnlyVolume = 30;

    private readonly SemaphoreSlim _threads = new(MaxThreads);

    /// <summary>Raised on the thread of an operation when that has ended.</summary>
    public event Action? Completed;

    /// <summary>Runs an operation. After a cancellation it may still take effect.</summary>
    public async Task<T> RunAsync<T>(Func<T> operation, CancellationToken cancellationToken)
    {
        await _threads.WaitAsync(cancellationToken);
        return await Task.Factory.StartNew(() => Run(operation), CancellationToken.None, OwnThread, TaskScheduler.Default).WaitAsync(cancellationToken);
    }

    private T Run<T>(Func<T> operation)
    {
        try
        {
            return Directory.Exists(folder) ? operation() : throw new TargetRefusedException($"The folder {folder} does not exist.");
        }
        catch (Exception refusal) when (refusal is UnauthorizedAccessException or IOException { HResult: Exists or NotAFolder or ReadOnlyVolume })
        {
            throw new TargetRefusedException(refusal.Message, refusal);
        }
        finally
        {
            _threads.Release();
            Completed?.Invoke();
        }
    }
}
