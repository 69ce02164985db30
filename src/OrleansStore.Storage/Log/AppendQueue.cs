using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Log;

/// <summary>Accepts appends from any thread, hands them to the loop in batches, and reports their completions.</summary>
/// <remarks>
/// Callers fill one buffer while the loop writes the other, so the appends that arrive during a sync form the next batch. The lock covers only the copy into
/// the buffer; the loop computes the checksums. After a failure, every queued or later append fails with the first error.
/// </remarks>
internal sealed class AppendQueue(LogEnvironment environment, SpaceAccount space)
{
    // Guards the fields below. The loop owns the contents of _writing, and uses them without the lock.
    private readonly Lock _gate = new();
    private BatchBuffer _filling = new(environment.IsEncrypted);
    private BatchBuffer _writing = new(environment.IsEncrypted);
    private StoreException? _failure;
    private bool _isClosed;
    private bool _isWriting;
    private bool _isThrottled;
    private long _completedAppends;

    /// <summary>The error that failed the log; null if it has not failed.</summary>
    public StoreException? Failure
    {
        get
        {
            lock (_gate)
            {
                return _failure;
            }
        }
    }

    /// <summary>The reason why appends are refused, because the log has failed or was closed; null while they are accepted.</summary>
    public StoreException? Refusal
    {
        get
        {
            lock (_gate)
            {
                return _failure ?? (_isClosed ? ClosedError() : null);
            }
        }
    }

    /// <summary>Whether the queue is closed, and the loop has taken its last batch.</summary>
    public bool IsDrained
    {
        get
        {
            lock (_gate)
            {
                return _isClosed && _filling.IsEmpty;
            }
        }
    }

    public (int QueuedBytes, long CompletedAppends) Counts
    {
        get
        {
            lock (_gate)
            {
                return (_filling.PayloadBytes, _completedAppends);
            }
        }
    }

    public static StoreException ClosedError() => new(ErrorCode.Closed, "The storage was closed.");

    public AppendStatus TryAppend(ILogWriter writer, in LogAppend append, ulong token, long sizeBytes)
    {
        lock (_gate)
        {
            if (_failure is not null || _isClosed)
            {
                return AppendStatus.Failed;
            }

            if (!writer.IsOpen)
            {
                return AppendStatus.Fenced;
            }

            if (_filling.PayloadBytes > 0 && _filling.PayloadBytes + sizeBytes > environment.Options.MaxBatchBytes)
            {
                _isThrottled = true;
                return AppendStatus.Throttled;
            }

            // A batch that did not fit would block all buckets, including those that could free the disk by leaving it.
            if (!append.Entries.IsEmpty && !space.TryAdmit(append.Use, sizeBytes))
            {
                return AppendStatus.DiskFull;
            }

            _filling.AdmittedBytes += append.Entries.IsEmpty ? 0 : sizeBytes;
            Encode(writer.Bucket, append);
            _filling.AddCompletion(new QueuedCompletion(writer.Bucket, writer.Writer, token, Barrier: null));
            return AppendStatus.Queued;
        }
    }

    /// <summary>Returns a task that completes once all queued appends, and the given append if there is one, are durable.</summary>
    public Task AddBarrier(BucketId bucket, LogAppend? append)
    {
        lock (_gate)
        {
            if (_failure is not null || _isClosed)
            {
                return Task.FromException(_failure ?? ClosedError());
            }

            if (append is { } records)
            {
                Encode(bucket, records);
            }
            else if (_filling.IsEmpty && !_isWriting)
            {
                return Task.CompletedTask;
            }

            var barrier = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _filling.AddCompletion(new QueuedCompletion(bucket, default, 0, barrier));
            return barrier.Task;
        }
    }

    /// <summary>Refuses all later appends. The loop still writes those that are queued.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }
    }

    /// <summary>Refuses all later appends, and stops the loop from writing those that are queued.</summary>
    public void Fail(StoreException reason)
    {
        lock (_gate)
        {
            _failure ??= reason;
        }
    }

    /// <summary>Takes all queued appends; null if there are none. The loop owns the batch until it calls <see cref="CompleteBatch"/>.</summary>
    public BatchBuffer? TakeBatch()
    {
        lock (_gate)
        {
            if (_filling.IsEmpty)
            {
                return null;
            }

            (_filling, _writing) = (_writing, _filling);
            _isWriting = true;
            return _writing;
        }
    }

    /// <summary>Reports that the batch from <see cref="TakeBatch"/> is durable.</summary>
    public void CompleteBatch()
    {
        var appends = Report(_writing, failure: null);
        bool wasThrottled;
        lock (_gate)
        {
            _writing.Clear();
            _isWriting = false;
            (wasThrottled, _isThrottled) = (_isThrottled, false);
            _completedAppends += appends;
        }

        if (wasThrottled)
        {
            environment.Completions.OnCapacity();
        }
    }

    /// <summary>Reports the failure of the log to all appends that have not completed.</summary>
    public void FailPending(StoreException reason)
    {
        // No appends are queued once the failure is set, so the loop has exclusive access to both buffers.
        environment.Completions.OnFailed(reason);
        Report(_writing, reason);
        _writing.Clear();
        Report(_filling, reason);
        _filling.Clear();
    }

    private void Encode(BucketId bucket, in LogAppend append)
    {
        if (_filling.IsEmpty)
        {
            _filling.FirstQueuedAt = environment.Time.GetTimestamp();
        }

        _filling.Add(bucket, append);
    }

    /// <returns>The number of appends, without barriers.</returns>
    private int Report(BatchBuffer batch, StoreException? failure)
    {
        space.Settle(batch.AdmittedBytes);
        var appends = 0;
        foreach (ref readonly var completion in batch.Completions)
        {
            if (completion.Barrier is not { } barrier)
            {
                appends++;
                environment.Completions.OnCompleted(new AppendCompletion(completion.Bucket, completion.Writer, completion.Token, failure));
            }
            else if (failure is null)
            {
                barrier.TrySetResult();
            }
            else
            {
                barrier.TrySetException(failure);
            }
        }

        environment.Completions.OnBatchEnd();
        return appends;
    }
}
