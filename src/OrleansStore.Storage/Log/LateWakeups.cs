namespace OrleansStore.Storage.Log;

/// <summary>Wakes consumers once the other work that is ready has run, so that their batches grow with the load. Safe for concurrent use.</summary>
/// <remarks>
/// The wake-ups go to the end of the queue of work, and do so again while that queue is not empty. No timer is involved, so nothing waits in an idle process.
/// </remarks>
/// <param name="hasReadyWork">Whether work waits in the queue.</param>
/// <param name="enqueue">Adds an item to the end of that queue.</param>
/// <param name="time">The clock that limits the delay.</param>
internal sealed class LateWakeups(Func<bool> hasReadyWork, Action<IThreadPoolWorkItem> enqueue, TimeProvider time) : IThreadPoolWorkItem
{
    /// <summary>The most passes through the queue.</summary>
    public const int MaxPasses = 8;

    /// <summary>No further pass begins after this time, so a flood delays a sync by one pass instead of eight.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(2);

    private readonly Lock _gate = new();
    private readonly Queue<IWakeable> _waiting = new();

    // Invariant: while this is set, this object is in the queue of work or is running, and only it uses the two fields below.
    private bool _isQueued;
    private long _since;
    private int _passes;

    /// <summary>Returns an object whose wake-ups reach a consumer by way of this one.</summary>
    public IWakeable For(IWakeable consumer) => new Proxy(this, consumer);

    void IThreadPoolWorkItem.Execute()
    {
        if (++_passes < MaxPasses && hasReadyWork() && time.GetElapsedTime(_since) < MaxDelay)
        {
            enqueue(this);
            return;
        }

        while (TakeNext() is { } consumer)
        {
            consumer.Wake();
        }
    }

    private bool TryPostpone(IWakeable consumer)
    {
        lock (_gate)
        {
            if (!_isQueued && hasReadyWork())
            {
                (_isQueued, _since, _passes) = (true, time.GetTimestamp(), 0);
                enqueue(this);
            }

            if (_isQueued && !_waiting.Contains(consumer))
            {
                _waiting.Enqueue(consumer);
            }

            return _isQueued;
        }
    }

    private IWakeable? TakeNext()
    {
        lock (_gate)
        {
            _isQueued = _waiting.TryDequeue(out var consumer);
            return consumer;
        }
    }

    private sealed class Proxy(LateWakeups owner, IWakeable consumer) : IWakeable
    {
        public void Wake()
        {
            if (!owner.TryPostpone(consumer))
            {
                consumer.Wake();
            }
        }
    }
}
