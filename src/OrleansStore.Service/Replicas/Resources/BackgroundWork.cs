using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Service.Replicas.Resources;

/// <summary>Runs the silo's work outside of turns, and lets a shutdown cancel it and wait for it. Safe for concurrent use.</summary>
/// <param name="turns">The scheduler of turns, for work that does not block.</param>
/// <param name="blocking">The scheduler for work that may block for long.</param>
/// <param name="logger">Receives the errors that the work does not handle.</param>
internal sealed class BackgroundWork(TaskScheduler turns, TaskScheduler blocking, ILogger logger) : IDisposable
{
    private readonly ConcurrentDictionary<Task, bool> _running = new();
    private readonly CancellationTokenSource _cancellation = new();
    private volatile bool _isStopping;

    /// <summary>Whether the shutdown has begun. The silo then accepts no requests and starts no checks or transfers.</summary>
    public bool IsStopping => _isStopping;

    /// <summary>Cancels storage operations when the silo is disposed of.</summary>
    public CancellationToken Stopping => _cancellation.Token;

    /// <summary>Starts work that does not block. It runs on the scheduler of turns, so that it does not queue behind blocking work.</summary>
    public void Run(Func<Task> work) => RunOn(turns, work);

    /// <summary>Starts work that may block for long.</summary>
    public void RunBlocking(Func<Task> work) => RunOn(blocking, work);

    public void BeginStop() => _isStopping = true;

    /// <summary>Cancels <see cref="Stopping"/>.</summary>
    public Task CancelAsync() => _cancellation.CancelAsync();

    /// <summary>Waits for the work that is running now.</summary>
    public Task DrainAsync() => Task.WhenAll(_running.Keys);

    public void Dispose() => _cancellation.Dispose();

    private void RunOn(TaskScheduler scheduler, Func<Task> work)
    {
        var task = Task.Factory.StartNew(ObserveAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, scheduler).Unwrap();
        _running[task] = true;
        task.ContinueWith(ended => _running.TryRemove(ended, out _), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, scheduler);

        async Task ObserveAsync()
        {
            try
            {
                await work();
            }
            catch (Exception reason)
            {
                // Background tasks handle the errors that they can report to a caller. Log all others.
                logger.LogBackgroundFailed(reason);
            }
        }
    }
}
