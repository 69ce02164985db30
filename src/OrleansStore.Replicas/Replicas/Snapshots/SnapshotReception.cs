using OrleansStore.Service.Wire;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Snapshots;

/// <summary>An incoming snapshot transfer, with the chunks that are received but not yet written.</summary>
internal sealed class SnapshotReception(DatacenterId from, SnapshotOffer offer)
{
    private readonly Lock _gate = new();
    private readonly Queue<(long Offset, ReadOnlyMemory<byte> Data)> _chunks = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _bytes;
    private long _nextOffset;
    private bool _isCancelled;
    private volatile bool _isOpen;
    private int _reminders;
    private (long? Offset, int Reminders, MonotonicTime Since) _observed;

    public DatacenterId From => from;

    public ulong Transfer => offer.TransferId;

    public SnapshotDescriptor Snapshot => offer.Snapshot;

    public SnapshotOffer Offer => offer;

    /// <summary>Whether the bucket had no local snapshot when the offer was accepted.</summary>
    public bool IsFirst { get; init; }

    /// <summary>The offset at which the next chunk must start, as of the last one that was written.</summary>
    public long NextOffset
    {
        get => Volatile.Read(ref _nextOffset);
        set => Volatile.Write(ref _nextOffset, value);
    }

    /// <summary>Whether the staged file is open. Opening it reads all the bytes that earlier transfers have left.</summary>
    public bool IsOpen { get => _isOpen; set => _isOpen = value; }

    /// <summary>Ends when nothing touches the staged file any more.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Queues a chunk. A chunk beyond the limit is dropped, and the response to the next one makes the sender repeat it.</summary>
    public void Add(long offset, ReadOnlyMemory<byte> data, long maxBytes)
    {
        lock (_gate)
        {
            if (_isCancelled || _bytes + data.Length > maxBytes)
            {
                return;
            }

            _chunks.Enqueue((offset, data));
            _bytes += data.Length;
        }

        Signal();
    }

    /// <summary>Notes that the sender has repeated its offer, and so has not given up.</summary>
    public void CountReminder() => Interlocked.Increment(ref _reminders);

    /// <summary>Returns for how long the calls of this method have seen neither progress nor a reminder. Calls must not overlap.</summary>
    public TimeSpan MeasureSilence(MonotonicTime now)
    {
        var (offset, reminders) = (NextOffset, Volatile.Read(ref _reminders));
        _observed = _observed.Offset == offset && _observed.Reminders == reminders ? _observed : (offset, reminders, now);
        return now - _observed.Since;
    }

    /// <summary>Gives the transfer up.</summary>
    public void Cancel()
    {
        lock (_gate)
        {
            _isCancelled = true;
        }

        Signal();
    }

    public void EndNow() => _ended.TrySetResult();

    /// <summary>Waits for the next chunk; null if the transfer was given up.</summary>
    public async Task<(long Offset, ReadOnlyMemory<byte> Data)?> NextAsync()
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if (_isCancelled)
                {
                    return null;
                }

                if (_chunks.TryDequeue(out var chunk))
                {
                    _bytes -= chunk.Data.Length;
                    return chunk;
                }

                changed = _changed.Task;
            }

            await changed;
        }
    }

    private void Signal()
    {
        TaskCompletionSource changed;
        lock (_gate)
        {
            changed = _changed;
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        changed.TrySetResult();
    }
}
