using Microsoft.Extensions.Logging;
using OrleansStore.Archive.Manifests;

namespace OrleansStore.Backup.Operations;

/// <summary>Runs the long operations of one process, and remembers the last ones. It needs no majority. Safe for concurrent use.</summary>
internal sealed partial class OperationTable(TimeProvider time, IRandomSource random, TaskScheduler scheduler, ILogger logger, OperationMetrics metrics)
    : IAsyncDisposable
{
    public const int MaxRunning = 8;

    private const int MaxRemembered = 100;

    private readonly List<RunningOperation> _operations = [];
    private readonly CancellationTokenSource _stop = new();

    /// <summary>Cancelled when the process stops.</summary>
    public CancellationToken Stopping => _stop.Token;

    /// <summary>Starts an operation. An exception of the work makes it fail.</summary>
    /// <exception cref="StoreException">Too many operations are running, or the process is stopping.</exception>
    public OperationStatus Start(string kind, string? target, BackupId? backup, Func<RunningOperation, CancellationToken, Task> work, bool isScheduled = false)
    {
        lock (_operations)
        {
            if (_stop.IsCancellationRequested)
            {
                throw new StoreException(ErrorCode.Unavailable, "This datacenter is stopping.", isTransient: true);
            }

            // A schedule runs at most two operations, and requests must not keep it waiting.
            if (!isScheduled && _operations.Count(each => each.Status is { Ended: null, IsScheduled: false }) >= MaxRunning)
            {
                throw new StoreException(ErrorCode.Throttled, $"This process already runs {MaxRunning} operations. Wait for one to end.", isTransient: true);
            }

            if (_operations.Count == MaxRemembered)
            {
                // Frequent backups must not displace the result of a restore.
                var backups = _operations.FindAll(each => each.Status is { Ended: not null } and ({ Kind: "backup" } or { IsScheduled: true }));
                _operations.Remove(backups.Count > MaxRemembered / 2 ? backups[0] : _operations.First(each => each.Status.Ended is not null));
            }

            var status = new OperationStatus($"{random.NextUInt64():x16}", kind, target, time.GetUtcNow()) { Backup = backup, IsScheduled = isScheduled };
            var operation = new RunningOperation(status);
            operation.Completion = Task.Factory
                .StartNew(() => RunAsync(operation, work), CancellationToken.None, TaskCreationOptions.DenyChildAttach, scheduler).Unwrap();
            _operations.Add(operation);
            return status;
        }
    }

    /// <summary>Lists the operations, newest first.</summary>
    public IReadOnlyList<OperationStatus> List()
    {
        lock (_operations)
        {
            return [.. _operations.Select(each => each.Status).Reverse()];
        }
    }

    /// <summary>Returns the status of an operation when it has ended, or after a time, which may be infinite.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotFound"/>: this process does not know it.</exception>
    public async Task<OperationStatus> WaitAsync(string id, TimeSpan wait, CancellationToken cancellationToken)
    {
        var operation = Find(id);
        await operation.Completion.WaitAsync(wait, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return operation.Status;
    }

    /// <summary>Tells an operation to stop. It has no effect on one that has ended.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.NotFound"/>: this process does not know it.</exception>
    public void Cancel(string id) => Find(id).Cancellation.TrySetResult();

    /// <summary>Cancels all operations and waits for them.</summary>
    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        Task all;
        lock (_operations)
        {
            all = Task.WhenAll(_operations.Select(each => each.Completion));
        }

        await all;
        metrics.Dispose();
    }

    private RunningOperation Find(string id)
    {
        lock (_operations)
        {
            return _operations.Find(each => each.Status.Id == id) ?? throw new StoreException(
                ErrorCode.NotFound, "This process has no such operation. Only the process that started an operation knows it, and only until it restarts.");
        }
    }

    private async Task RunAsync(RunningOperation operation, Func<RunningOperation, CancellationToken, Task> work)
    {
        StoreException? error = null;
        Exception? unexpected = null;
        try
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            var working = work(operation, stop.Token);
            if (await Task.WhenAny(working, operation.Cancellation.Task) != working)
            {
                stop.Cancel();
            }

            await working;
        }
        catch (OperationCanceledException) when (operation.Cancellation.Task.IsCompleted)
        {
            error = new StoreException(ErrorCode.Unavailable, "The operation was cancelled by an administrator.");
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            error = new StoreException(ErrorCode.Unavailable, "The operation was cancelled, because its datacenter is stopping.", isTransient: true);
        }
        catch (Exception failure)
        {
            // This is the top level of a driver task.
            unexpected = failure is StoreException ? null : failure;
            error = failure as StoreException ?? new StoreException(ErrorCode.StorageFailed, $"Internal error: {failure.Message}", innerException: failure);
        }

        if (error is not null && operation.Status.Target is { } target)
        {
            metrics.CountFailure(target);
        }

        operation.End(time.GetUtcNow(), error);
        var status = operation.Status;
        if (error is null && status.Backup is { } backup)
        {
            LogSucceeded(status.Kind, status.Id, backup, status.Records);
        }
        else if (error is null)
        {
            var outcome = status.Kind == "backup" ? "was skipped, because another operation holds the lock or has just made the backup" : "succeeded";
            LogEnded(status.Kind, status.Id, outcome);
        }
        else
        {
            LogFailed(_stop.IsCancellationRequested ? LogLevel.Warning : LogLevel.Error, unexpected, status.Kind, status.Id, error.Message);
        }
    }

    [LoggerMessage(9100, LogLevel.Information, "The {Kind} operation {Operation} succeeded: backup {Backup}, {Records} records")]
    private partial void LogSucceeded(string kind, string operation, BackupId backup, long records);

    [LoggerMessage(9102, LogLevel.Information, "The {Kind} operation {Operation} {Outcome}")]
    private partial void LogEnded(string kind, string operation, string outcome);

    [LoggerMessage(EventId = 9101, Message = "The {Kind} operation {Operation} failed: {Reason}")]
    private partial void LogFailed(LogLevel level, Exception? exception, string kind, string operation, string reason);
}
