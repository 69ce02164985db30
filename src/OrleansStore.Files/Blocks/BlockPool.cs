using OrleansStore.Storage.Space;

namespace OrleansStore.Files.Blocks;

/// <summary>The memory for all transfers of one silo. Safe for concurrent use.</summary>
/// <remarks>Buffers are allocated on demand and left to the garbage collector when they stay unused, so an idle pool has no memory and no timer.</remarks>
internal sealed class BlockPool : IDisposable
{
    public const long DefaultCapacityBytes = 256L << 20;

    /// <summary>The smallest pool. Each of its shares has at least two frames.</summary>
    public const long MinCapacityBytes = 8 * FrameFormat.PlainBytes;

    private static readonly TimeSpan TrimInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly ShareState[] _shares;
    private readonly Stack<Frame> _idle = new();
    private ITimer? _trimTimer;
    private bool _isDisposed;

    // The least number of idle frames since the last trim. That many were not needed.
    private int _leastIdle;

    // The frames of the upload share in blocks that are still being filled. Only their callers' progress frees them.
    private int _fillingFrames;

    /// <param name="capacityBytes">The plain bytes that all frames together can hold; at least <see cref="MinCapacityBytes"/>.</param>
    /// <param name="time">Times the waits and the release of unused buffers.</param>
    public BlockPool(long capacityBytes, TimeProvider time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(capacityBytes, MinCapacityBytes);
        var frames = checked((int)(capacityBytes / FrameFormat.PlainBytes));
        _time = time;
        _shares = [new(frames / 2), new(frames / 4), new(frames / 4)];
    }

    /// <summary>How long <see cref="RentAsync"/> waits for a frame.</summary>
    public TimeSpan RentTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The compressors and decompressors, which the transfers share as well.</summary>
    public CompressorPool Compressors { get; } = new();

    /// <summary>The bytes that the pool holds without lending them.</summary>
    public long IdleBytes
    {
        get
        {
            lock (_gate)
            {
                return (long)_idle.Count * FrameFormat.PlainBytes;
            }
        }
    }

    /// <summary>The frames of the upload share that are free, or will be as soon as the blocks under way are stored.</summary>
    public int UnclaimedUploadFrames => _shares[(int)PoolShare.Upload].Capacity - Volatile.Read(ref _fillingFrames);

    /// <summary>Returns the capacity for a process: 256 MiB, or an eighth of its memory limit if that is less.</summary>
    public static long CapacityFor(long memoryLimitBytes) => Math.Clamp(new MemoryPlan(memoryLimitBytes).BlockBytes, MinCapacityBytes, DefaultCapacityBytes);

    public long CapacityBytesOf(PoolShare share) => (long)_shares[(int)share].Capacity * FrameFormat.PlainBytes;

    public long UsedBytesOf(PoolShare share) => (long)Volatile.Read(ref _shares[(int)share].Used) * FrameFormat.PlainBytes;

    /// <summary>Refuses a new transfer if it would only join a long queue for memory.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>.</exception>
    public void ThrowIfExhausted(PoolShare share)
    {
        var state = _shares[(int)share];
        lock (_gate)
        {
            if (state.Waiters.Count >= state.Capacity || (share == PoolShare.Upload && UnclaimedUploadFrames <= 0))
            {
                throw Throttled(share);
            }
        }
    }

    /// <summary>Returns a frame, or null if the share is used up.</summary>
    public Frame? TryRent(PoolShare share) => TryRentBelow(share, _shares[(int)share].Capacity);

    /// <summary>Returns a frame only while less than half of the share is used. Read-ahead uses this, so that slow readers leave frames for new ones.</summary>
    public Frame? TryRentSpare(PoolShare share) => TryRentBelow(share, _shares[(int)share].Capacity / 2);

    /// <summary>Waits for a frame, in the order of arrival. To avoid a deadlock, do not wait while holding frames that only this caller can free.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Throttled"/>: none became free within <see cref="RentTimeout"/>.</exception>
    public async ValueTask<Frame> RentAsync(PoolShare share, CancellationToken cancellationToken) =>
        await TryRentAsync(share, RentTimeout, cancellationToken) ?? throw Throttled(share);

    /// <summary>Waits for a frame, in the order of arrival.</summary>
    /// <returns>Null if none became free in time.</returns>
    public async ValueTask<Frame?> TryRentAsync(PoolShare share, TimeSpan timeout, CancellationToken cancellationToken)
    {
        LinkedListNode<TaskCompletionSource<Frame?>> waiter;
        var state = _shares[(int)share];
        lock (_gate)
        {
            if (TryRentBelow(share, state.Capacity) is { } frame)
            {
                return frame;
            }

            waiter = state.Waiters.AddLast(new TaskCompletionSource<Frame?>(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        using var timer = _time.CreateTimer(_ => Withdraw(waiter), null, timeout, Timeout.InfiniteTimeSpan);
        using var registration = cancellationToken.Register(() => Withdraw(waiter));
        if (await waiter.Value.Task is { } granted)
        {
            return granted;
        }

        cancellationToken.ThrowIfCancellationRequested();
        return null;
    }

    /// <summary>Counts frames that enter or leave a block that is being filled. Only <see cref="BlockBuilder"/> calls this.</summary>
    public void CountFilling(int frames) => Interlocked.Add(ref _fillingFrames, frames);

    /// <summary>Takes back a frame that has no owner left. Only <see cref="Frame"/> calls this.</summary>
    public void Return(Frame frame)
    {
        var state = _shares[(int)frame.Share];
        lock (_gate)
        {
            if (state.Waiters.First is { } waiter)
            {
                state.Waiters.Remove(waiter);
                waiter.Value.SetResult(frame.Lend(frame.Share));
                return;
            }

            state.Used--;
            if (!_isDisposed)
            {
                _idle.Push(frame);
                _trimTimer ??= StartTrimming();
            }
        }
    }

    /// <summary>Frees the idle buffers. Frames that are lent stay valid.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _leastIdle = _idle.Count;
            Trim();
        }
    }

    private Frame? TryRentBelow(PoolShare share, int limit)
    {
        var state = _shares[(int)share];
        lock (_gate)
        {
            if (state.Used >= limit)
            {
                return null;
            }

            var frame = _idle.TryPop(out var idle) ? idle : new Frame(this);
            _leastIdle = Math.Min(_leastIdle, _idle.Count);
            state.Used++;
            return frame.Lend(share);
        }
    }

    private void Withdraw(LinkedListNode<TaskCompletionSource<Frame?>> waiter)
    {
        lock (_gate)
        {
            if (waiter.List is { } waiters)
            {
                waiters.Remove(waiter);
                waiter.Value.SetResult(null);
            }
        }
    }

    private ITimer StartTrimming()
    {
        // The timer outlives the request that starts it, and must not keep that request's context alive.
        using var flow = ExecutionContext.SuppressFlow();
        return _time.CreateTimer(_ => Trim(), null, TrimInterval, TrimInterval);
    }

    private void Trim()
    {
        lock (_gate)
        {
            for (; _leastIdle > 0; _leastIdle--)
            {
                _idle.Pop();
            }

            _leastIdle = _idle.Count;
            if (_idle.Count == 0)
            {
                _trimTimer?.Dispose();
                _trimTimer = null;
                Compressors.Clear();
            }
        }
    }

    private StoreException Throttled(PoolShare share)
    {
        var purpose = share switch { PoolShare.Upload => "uploads", PoolShare.Read => "reads", _ => "replication" };
        return new StoreException(
            ErrorCode.Throttled,
            $"The {ByteText.Of(CapacityBytesOf(share))} of memory for {purpose} of files are in use. Try again in a moment, or run fewer transfers at once.",
            isTransient: true);
    }

    private sealed class ShareState(int capacity)
    {
        // Invariant: there are waiters only while this equals the capacity.
        public int Used;

        public int Capacity => capacity;

        public LinkedList<TaskCompletionSource<Frame?>> Waiters { get; } = new();
    }
}
