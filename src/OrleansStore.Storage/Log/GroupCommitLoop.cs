using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Log;

/// <summary>The only writer of the log. It runs on the log's scheduler, and has at most one sync in flight. After a failure, it writes nothing more.</summary>
internal sealed class GroupCommitLoop : IAsyncDisposable
{
    private readonly LogEnvironment _environment;
    private readonly AsyncSignal _signal;
    private readonly AppendQueue _queue;
    private readonly SegmentIndex _index;
    private readonly SpaceAccount _space;
    private readonly SegmentWriter _writer;
    private readonly SegmentCleaner _cleaner;
    private readonly ITimer _idleTimer;
    private readonly Task _running;

    /// <summary>Starts the loop.</summary>
    public GroupCommitLoop(
        LogEnvironment environment, AsyncSignal signal, AppendQueue queue, SegmentIndex index, SpaceAccount space, SegmentWriter writer,
        SegmentCleaner cleaner)
    {
        (_environment, _signal, _queue, _index, _space, _writer, _cleaner) = (environment, signal, queue, index, space, writer, cleaner);
        _idleTimer = environment.Time.CreateTimer(
            static state => ((GroupCommitLoop)state!).OnIdle(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _running = Task.Factory.StartNew(RunAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, environment.Scheduler).Unwrap();
    }

    /// <summary>Waits until the loop has ended and has closed the files. The caller must first close the queue and wake the loop.</summary>
    public async ValueTask DisposeAsync()
    {
        await _running;
        await _idleTimer.DisposeAsync();
    }

    private async Task RunAsync()
    {
        try
        {
            while (_queue.Failure is null && await StepAsync())
            {
            }
        }
#pragma warning disable CA1031 // This is a driver loop: any exception fails the log and is reported to every waiter.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            _queue.Fail(new StoreException(
                ErrorCode.StorageFailed,
                $"The log in {_environment.Directory} failed and accepts nothing until a restart: {exception.Message}",
                isTransient: false,
                exception));
        }

        if (_queue.Failure is { } reason)
        {
            _queue.FailPending(reason);
        }

        _environment.Encryption?.OnEnded(_queue.Failure ?? AppendQueue.ClosedError());
        foreach (var segment in _index.Segments.Concat(_cleaner.Dropped))
        {
            await _index.ReleaseAsync(segment);
        }
    }

    /// <summary>Performs one unit of work, or waits until there is work.</summary>
    /// <returns>False once the log was closed and nothing is left to do.</returns>
    private async ValueTask<bool> StepAsync()
    {
        // Alternate between client appends and at most one budget of copying, so that neither starves the other.
        var worked = await WriteQueuedAsync();
        worked |= await _cleaner.StepAsync();
        if (worked)
        {
            return true;
        }

        // A dropped segment can be deleted only after a batch has recorded that recovery does not need it.
        if (_cleaner.Dropped.Count > 0 || _writer.IsSealDue)
        {
            await _writer.SealAsync();
            return true;
        }

        if (_queue.IsDrained)
        {
            await _writer.CloseSegmentAsync();
            return false;
        }

        if (!_writer.IsSealed)
        {
            _idleTimer.Change(_environment.Options.IdleSealDelay, Timeout.InfiniteTimeSpan);
        }

        await _signal.WaitAsync();
        return true;
    }

    private async ValueTask<bool> WriteQueuedAsync()
    {
        if (_queue.TakeBatch() is not { } batch)
        {
            return false;
        }

        if (_space.IsCheckDue)
        {
            await _space.CheckAsync();
        }

        if (batch.RecordCount > 0)
        {
            var began = _environment.Time.GetTimestamp();
            await _writer.WriteAsync(batch, BatchKind.Appends);
            _environment.Completions.OnWritten(_environment.Time.GetElapsedTime(batch.FirstQueuedAt, began), _environment.Time.GetElapsedTime(began));
        }

        _queue.CompleteBatch();
        return true;
    }

    private void OnIdle()
    {
        _writer.RequestSeal();
        _signal.Set();
    }
}
