using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Archive.Targets;

/// <summary>Runs the reads, or the changes, of one backup folder, and gives them up if none completes for a while. Safe for concurrent use.</summary>
/// <remarks>File operations block, and a network volume can block for ever. They must neither occupy the thread pool, nor keep the lock of backups.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore holds no resource, because its wait handle is never used.")]
internal sealed class FolderThreads(string folder, TimeProvider time)
{
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(45);

    private const int MaxThreads = 32;
    private const TaskCreationOptions OwnThread = TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;

    private readonly SemaphoreSlim _threads = new(MaxThreads);
    private long _completedAt;
    private long _givenUpAt;

    /// <summary>Whether an operation was given up, and none has completed since.</summary>
    public bool IsStalled => Volatile.Read(ref _givenUpAt) > Volatile.Read(ref _completedAt) && _threads.CurrentCount < MaxThreads;

    /// <exception cref="IOException">The volume does not answer. The operation may still take effect.</exception>
    public async Task<T> RunAsync<T>(Func<T> operation, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var began = IsStalled ? throw Stalled() : time.GetTimestamp();
        var running = StartAsync(operation, end.Token);

        // The operations share the bandwidth of the volume, so one may take long as long as others complete.
        while (StallTimeout - time.GetElapsedTime(Math.Max(began, Volatile.Read(ref _completedAt))) is { Ticks: > 0 } left)
        {
            await Task.WhenAny(running.WaitAsync(left, time, CancellationToken.None));
            if (running.IsCompleted)
            {
                return await running;
            }
        }

        Volatile.Write(ref _givenUpAt, time.GetTimestamp());
        await end.CancelAsync();
        throw Stalled();
    }

    private IOException Stalled() => new($"The volume of {folder} has not answered for {StallTimeout.TotalSeconds} s.");

    private async Task<T> StartAsync<T>(Func<T> operation, CancellationToken cancellationToken)
    {
        await _threads.WaitAsync(cancellationToken);
        return await Task.Factory.StartNew(() => Run(operation), CancellationToken.None, OwnThread, TaskScheduler.Default).WaitAsync(cancellationToken);
    }

    private T Run<T>(Func<T> operation)
    {
        try
        {
            return Directory.Exists(folder) ? operation() : throw new IOException($"The folder {folder} does not exist.");
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new IOException(denied.Message, denied);
        }
        finally
        {
            Volatile.Write(ref _completedAt, time.GetTimestamp());
            _threads.Release();
        }
    }
}
