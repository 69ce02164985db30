using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Log;

/// <summary>The write-ahead log that all buckets of a silo share. One write and one fsync make the queued appends of all buckets durable.</summary>
/// <remarks>
/// <para>Callers encode their records into the filling buffer under a short lock. A single loop, running on the supplied scheduler, swaps the buffers, writes
/// and syncs the full one, applies its records to the index, and reports the completions. At most one sync is in flight, and appends that arrive during it form
/// the next batch.</para>
/// <para>Invariants: (1) The index reflects only durable state, because records are applied after they are synced. (2) Only the loop changes the index and the
/// segment list. It does so under the lock, and may read them without it. (3) After a failure, nothing more is written, and every queued or later append fails
/// with the first error.</para>
/// </remarks>
internal sealed partial class WriteAheadLog : IAsyncDisposable, IWakeable
{
    // Also check free space after this many bytes, because a fast disk could fill the whole reserve within one check interval.
    private const long SpaceCheckBytes = 16L << 20;

    private readonly LogEnvironment _environment;
    private readonly SegmentFactory _factory;
    private readonly DiskSpaceMonitor _monitor;
    private readonly AsyncSignal _signal = new();
    private readonly ITimer _idleTimer;
    private readonly Task _loop;
    private readonly byte[] _zeros;

    // Guards everything below that is not marked otherwise.
    private readonly Lock _gate = new();
    private readonly Dictionary<BucketId, BucketLog> _buckets;
    private readonly List<SegmentFile> _segments;
    private BatchBuffer _filling;
    private BatchBuffer _writing;
    private StoreException? _failure;
    private bool _isThrottled;
    private bool _isStopping;
    private bool _isWriting;
    private StorageStatistics _statistics;

    // Read and written by the loop only.
    private readonly BatchBuffer _own;
    private readonly Queue<SegmentFile> _dropped = [];
    private SegmentFile _active;
    private ulong _nextSequence;
    private ulong _firstSegment;
    private ulong _publishedFirstSegment;
    private long _zeroedTo;
    private bool _isSealed;

    private volatile bool _isSealDue;
    private volatile string? _impediment;
    private volatile DiskSpaceState _space = DiskSpaceState.Ample;
    private long _spaceCheckedAt;
    private long _bytesSinceSpaceCheck;
    private long _largestSnapshotBytes;

    private WriteAheadLog(LogEnvironment environment, SegmentFactory factory, RecoveredSegments recovered)
    {
        _environment = environment;
        _factory = factory;
        var isEncrypted = environment.Encryption is not null;
        (_filling, _writing, _own) = (new BatchBuffer(isEncrypted), new BatchBuffer(isEncrypted), new BatchBuffer(isEncrypted));
        _buckets = recovered.Buckets;
        _segments = recovered.Segments;
        _active = _segments[^1];
        _nextSequence = recovered.NextSequence;
        _firstSegment = _publishedFirstSegment = recovered.FirstSegment;
        _isSealed = _active.End == SegmentHeader.SizeBytes;
        TornTail = recovered.TornTail;
        _zeros = new byte[environment.Options.ZeroAheadBytes];
        _monitor = new DiskSpaceMonitor(environment.Options);
        _idleTimer = environment.Time.CreateTimer(
            static state => ((WriteAheadLog)state!).OnIdle(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _loop = Task.Factory.StartNew(RunAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, environment.Scheduler).Unwrap();
    }

    /// <summary>The tail that recovery truncated; null if there was none.</summary>
    public TornTail? TornTail { get; }

    public DiskSpaceState Space => _space;

    /// <summary>The result of the last disk space measurement.</summary>
    public SpaceReport SpaceReport
    {
        get
        {
            lock (_gate)
            {
                return _monitor.Report;
            }
        }
    }

    /// <summary>The size of the largest snapshot in the same data folder, for <see cref="DiskSpaceMonitor"/>.</summary>
    public long LargestSnapshotBytes
    {
        get => Interlocked.Read(ref _largestSnapshotBytes);
        set => Interlocked.Exchange(ref _largestSnapshotBytes, value);
    }

    /// <summary>The reason why the log is temporarily unable to write, although it has not failed; null while it is working.</summary>
    public string? Impediment => _impediment;

    public StoreException? Failure
    {
        get
        {
            lock (_gate)
            {
                return _failure ?? (_isStopping ? Closed() : null);
            }
        }
    }

    public StorageStatistics Statistics
    {
        get
        {
            lock (_gate)
            {
                return _statistics with
                {
                    QueuedBytes = _filling.PayloadBytes,
                    Segments = _segments.Count,
                    LogBytes = LogBytes(),
                    LiveBytes = LiveBytes(),
                    Buckets = _buckets.Count,
                    Space = _monitor.Report,
                };
            }
        }
    }

    /// <summary>Recovers the log and starts its loop.</summary>
    public static async ValueTask<WriteAheadLog> OpenAsync(LogEnvironment environment)
    {
        var factory = new SegmentFactory(environment.Files, environment.Directory, environment.Identity);
        var recovered = await new LogRecovery(environment.Files, environment.Directory, factory, environment.Encryption).RunAsync();
        var log = new WriteAheadLog(environment, factory, recovered);
        await log.CheckSpaceAsync();
        return log;
    }

    /// <summary>Queues an append of a writer; see <see cref="IReplicaLog.TryAppend"/>.</summary>
    public AppendStatus TryAppend(ILogWriter writer, in LogAppend append, ulong token, long sizeBytes)
    {
        lock (_gate)
        {
            if (_failure is not null || _isStopping)
            {
                return AppendStatus.Failed;
            }

            if (!writer.IsOpen)
            {
                return AppendStatus.Fenced;
            }

            if (_space == DiskSpaceState.Critical && !append.Entries.IsEmpty && !append.MakesRoom)
            {
                return AppendStatus.DiskFull;
            }

            if (_filling.PayloadBytes > 0 && _filling.PayloadBytes + sizeBytes > _environment.Options.MaxBatchBytes)
            {
                _isThrottled = true;
                return AppendStatus.Throttled;
            }

            NoteQueued();
            _filling.Add(writer.Bucket, append);
            _filling.AddCompletion(new QueuedCompletion(writer.Bucket, writer.Writer, token, Barrier: null));
        }

        WakeupScope.Wake(this);
        return AppendStatus.Queued;
    }

    /// <summary>Waits until all previously queued appends, and the given append if there is one, are durable. Not subject to throttling.</summary>
    /// <exception cref="StoreException">The log failed or was closed.</exception>
    public Task FlushAsync(BucketId bucket, LogAppend? append)
    {
        TaskCompletionSource barrier;
        lock (_gate)
        {
            if (_failure is not null || _isStopping)
            {
                return Task.FromException(_failure ?? Closed());
            }

            if (append is { } records)
            {
                NoteQueued();
                _filling.Add(bucket, records);
            }
            else if (_filling.IsEmpty && !_isWriting)
            {
                return Task.CompletedTask;
            }

            barrier = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _filling.AddCompletion(new QueuedCompletion(bucket, default, 0, barrier));
        }

        _signal.Set();
        return barrier.Task;
    }

    /// <summary>Fails the log permanently. The snapshot store calls this after a failed sync, because the log and the snapshots fail together.</summary>
    public void Poison(StoreException reason)
    {
        lock (_gate)
        {
            _failure ??= reason;
        }

        _signal.Set();
    }

    /// <summary>Makes the loop look for work.</summary>
    public void Wake() => _signal.Set();

    /// <summary>Measures the free space on the volume.</summary>
    public ValueTask<DiskSpaceState> CheckSpaceAsync() => CheckSpaceAsync(note: null);

    /// <summary>Returns the maximum size of a new snapshot, based on the last measurement.</summary>
    /// <param name="promisedBytes">The bytes that snapshots in progress have yet to write.</param>
    public long SpaceForSnapshot(long promisedBytes)
    {
        lock (_gate)
        {
            return _monitor.RoomForSnapshot(promisedBytes);
        }
    }

    /// <param name="note">Reports to the monitor that the measured space is not usable; null for a normal check.</param>
    private async ValueTask<DiskSpaceState> CheckSpaceAsync(Action<DiskSpace>? note)
    {
        var space = await _environment.Files.GetSpaceAsync(_environment.Directory);
        lock (_gate)
        {
            note?.Invoke(space);
            _spaceCheckedAt = _environment.Time.GetTimestamp();
            _bytesSinceSpaceCheck = 0;
            _space = _monitor.Update(space, LargestSnapshotBytes);
        }

        if (_space != DiskSpaceState.Ample)
        {
            // Wake the loop, because it may be able to reclaim space even if there are no writes.
            _signal.Set();
        }

        return _space;
    }

    /// <summary>Makes all queued appends durable, starts an empty segment whose header records the end of the previous one, and closes the files.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _isStopping = true;
        }

        _signal.Set();
        await _loop;
        await _idleTimer.DisposeAsync();
        _environment.Encryption?.Dispose();
    }

    private void NoteQueued()
    {
        if (_filling.IsEmpty)
        {
            _filling.FirstQueuedAt = _environment.Time.GetTimestamp();
        }
    }

    private bool IsSpaceCheckDue()
    {
        lock (_gate)
        {
            return _bytesSinceSpaceCheck >= SpaceCheckBytes || _environment.Time.GetElapsedTime(_spaceCheckedAt) >= _environment.Options.SpaceCheckInterval;
        }
    }

    private static StoreException Closed() => new(ErrorCode.Closed, "The storage was closed.");

    private void OnIdle()
    {
        _isSealDue = true;
        _signal.Set();
    }

    private long LogBytes()
    {
        var bytes = 0L;
        foreach (var segment in _segments)
        {
            bytes += segment.End;
        }

        return bytes;
    }

    private long LiveBytes()
    {
        var bytes = 0L;
        foreach (var segment in _segments)
        {
            bytes += segment.LiveBytes;
        }

        return bytes;
    }
}
