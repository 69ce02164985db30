using OrleansStore.Consensus.Messages;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>An outgoing snapshot transfer: the receiver's last progress, and a signal for the next change.</summary>
/// <remarks>Used on the silo's schedulers; the fields are guarded by the object's own lock.</remarks>
internal sealed class SnapshotSending(ulong id, RaftMessage message)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _acknowledged = -1;
    private bool _isEnded;
    private bool _isDelivered;

    // Null while no response is expected.
    private MonotonicTime? _lastProgressAt;

    // Set while the sender reads or pauses. That time is not the receiver's silence.
    private MonotonicTime? _busySince;
    private MonotonicTime _remindedAt;

    public ulong Id => id;

    public RaftMessage Message => message;

    /// <summary>The offer; null until the snapshot is chosen.</summary>
    public SnapshotOffer? Offer { get; set; }

    /// <summary>How long the receiver has been silent while a response was expected.</summary>
    public TimeSpan SilenceAt(MonotonicTime now)
    {
        lock (_gate)
        {
            return _lastProgressAt is { } time && _busySince is null ? now - time : TimeSpan.Zero;
        }
    }

    /// <summary>Starts the timeout for the receiver's response.</summary>
    public void Expect(MonotonicTime now)
    {
        lock (_gate)
        {
            _lastProgressAt = now;
        }
    }

    /// <summary>Suspends the timeout while nothing is sent.</summary>
    public void Suspend(MonotonicTime now)
    {
        lock (_gate)
        {
            (_busySince, _remindedAt) = (now, now);
        }
    }

    /// <summary>Lets the timeout continue, and returns for how long it was suspended.</summary>
    public TimeSpan Resume(MonotonicTime now)
    {
        lock (_gate)
        {
            var since = _busySince ?? now;
            (_busySince, _lastProgressAt) = (null, _lastProgressAt < since ? _lastProgressAt.Value + (now - since) : now);
            return now - since;
        }
    }

    /// <summary>Returns true once in each interval while the timeout is suspended.</summary>
    public bool TryRemind(MonotonicTime now, TimeSpan interval)
    {
        lock (_gate)
        {
            var isDue = _busySince is not null && !_isEnded && now - _remindedAt >= interval;
            _remindedAt = isDue ? now : _remindedAt;
            return isDue;
        }
    }

    /// <summary>Notes that the receiver has everything before an offset.</summary>
    public void Acknowledge(long offset, MonotonicTime heardAt)
    {
        lock (_gate)
        {
            _lastProgressAt = _lastProgressAt is null ? null : heardAt;

            // After a restart of the receiver this may be less than before.
            _acknowledged = offset;
        }

        Signal();
    }

    /// <summary>Records the result. Only the first call has an effect.</summary>
    public void End(bool isDelivered)
    {
        lock (_gate)
        {
            if (_isEnded)
            {
                return;
            }

            (_isEnded, _isDelivered) = (true, isDelivered);
        }

        Signal();
    }

    /// <summary>Wakes the sender, so that it checks whether it can continue.</summary>
    public void Signal()
    {
        TaskCompletionSource changed;
        lock (_gate)
        {
            changed = _changed;
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        changed.TrySetResult();
    }

    /// <summary>Returns the current state, and a task that completes on the next change.</summary>
    public (long Acknowledged, bool IsEnded, bool IsDelivered, Task Changed) Read()
    {
        lock (_gate)
        {
            return (_acknowledged, _isEnded, _isDelivered, _changed.Task);
        }
    }
}
