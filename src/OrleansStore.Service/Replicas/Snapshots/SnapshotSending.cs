using OrleansStore.Consensus.Messages;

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

    public ulong Id => id;

    public RaftMessage Message => message;

    /// <summary>How long the receiver has been silent while a response was expected.</summary>
    public TimeSpan SilenceAt(MonotonicTime now)
    {
        lock (_gate)
        {
            return _lastProgressAt is { } time ? now - time : TimeSpan.Zero;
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
    public void ExpectNothing()
    {
        lock (_gate)
        {
            _lastProgressAt = null;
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
