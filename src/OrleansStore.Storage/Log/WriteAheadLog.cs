using OrleansStore.Consensus;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Log;

/// <summary>The write-ahead log that all buckets of a silo share. One write and one fsync make the queued appends of all buckets durable.</summary>
/// <remarks>
/// <para>Callers encode their records into the <see cref="AppendQueue"/>. The <see cref="GroupCommitLoop"/> takes them as one batch, has the
/// <see cref="SegmentWriter"/> make them durable and apply them to the <see cref="SegmentIndex"/>, and reports the completions. Between batches, the
/// <see cref="SegmentCleaner"/> reclaims space.</para>
/// <para>All members are safe for concurrent use. The queue and the index each have a lock, and no code holds both.</para>
/// </remarks>
internal sealed class WriteAheadLog : IAsyncDisposable, IWakeable
{
    private readonly LogEnvironment _environment;
    private readonly AsyncSignal _signal = new();
    private readonly SpaceAccount _space;
    private readonly AppendQueue _queue;
    private readonly SegmentIndex _index;
    private readonly LogReader _reader;
    private readonly FullDiskRetry _retry;
    private readonly GroupCommitLoop _loop;
    private readonly IWakeable _appendWakeup;

    private WriteAheadLog(LogEnvironment environment, SpaceAccount space, SegmentFactory factory, RecoveredSegments recovered)
    {
        _environment = environment;
        _appendWakeup = environment.Scheduler is DedicatedThreadScheduler { Wakeups: { } late } ? late.For(this) : this;
        TornTail = recovered.TornTail;
        _space = space;
        _queue = new AppendQueue(environment, _space);
        _index = new SegmentIndex(recovered.Segments, recovered.Buckets);
        _reader = new LogReader(_index, environment.Encryption);
        _retry = new FullDiskRetry(environment, _space, _queue);

        // Seals and copies take turns on the loop, so they share one buffer.
        var scratch = new BatchBuffer(environment.IsEncrypted);
        var writer = new SegmentWriter(environment, factory, recovered, _index, _space, _retry, scratch);
        var cleaner = new SegmentCleaner(environment, factory, _index, _space, writer, scratch);
        _loop = new GroupCommitLoop(environment, _signal, _queue, _index, _space, writer, cleaner);

        // The loop may be able to reclaim space even if there are no writes.
        space.FoundShort += Wake;
    }

    /// <summary>The tail that recovery truncated; null if there was none.</summary>
    public TornTail? TornTail { get; }

    /// <inheritdoc cref="FullDiskRetry.Impediment"/>
    public string? Impediment => _retry.Impediment;

    /// <inheritdoc cref="AppendQueue.Refusal"/>
    public StoreException? Failure => _queue.Refusal;

    public StorageStatistics Statistics
    {
        get
        {
            // Read the queue first, so that the figures of the index include every append that is counted.
            var (queuedBytes, appends) = _queue.Counts;
            return _index.Statistics with { QueuedBytes = queuedBytes, Appends = appends, Space = _space.Report };
        }
    }

    /// <summary>Recovers the log and starts its loop.</summary>
    public static async ValueTask<WriteAheadLog> OpenAsync(LogEnvironment environment, SpaceAccount space)
    {
        var factory = new SegmentFactory(environment.Files, environment.Directory, environment.Identity);
        var recovered = await new LogRecovery(environment.Files, environment.Directory, factory, environment.Encryption).RunAsync();
        var log = new WriteAheadLog(environment, space, factory, recovered);
        await space.CheckAsync();
        return log;
    }

    /// <summary>Queues an append of a writer; see <see cref="IReplicaLog.TryAppend"/>.</summary>
    public AppendStatus TryAppend(ILogWriter writer, in LogAppend append, ulong token, long sizeBytes)
    {
        var status = _queue.TryAppend(writer, append, token, sizeBytes);
        if (status == AppendStatus.Queued)
        {
            WakeupScope.Wake(_appendWakeup);
        }

        return status;
    }

    /// <summary>Waits until all previously queued appends, and the given append if there is one, are durable. Not subject to throttling.</summary>
    /// <exception cref="StoreException">The log failed or was closed.</exception>
    public Task FlushAsync(BucketId bucket, LogAppend? append)
    {
        var barrier = _queue.AddBarrier(bucket, append);
        if (!barrier.IsCompleted)
        {
            Wake();
        }

        return barrier;
    }

    /// <summary>Fails the log permanently. The snapshot store calls this after a failed sync, because the log and the snapshots fail together.</summary>
    public void Poison(StoreException reason)
    {
        _queue.Fail(reason);
        Wake();
    }

    /// <summary>Makes the loop look for work.</summary>
    public void Wake() => _signal.Set();

    /// <inheritdoc cref="SegmentIndex.ListBuckets"/>
    public IReadOnlyList<BucketSummary> ListBuckets() => _index.ListBuckets();

    /// <inheritdoc cref="SegmentIndex.ListSegments"/>
    public List<(SegmentHeader Header, string Path, long End)> ListSegments() => _index.ListSegments();

    /// <inheritdoc cref="LogReader.LoadAsync"/>
    public ValueTask<LogState> LoadAsync(BucketId bucket, LogIndex first, long maxBytes, CancellationToken cancellationToken) =>
        _reader.LoadAsync(bucket, first, maxBytes, cancellationToken);

    /// <inheritdoc cref="LogReader.ReadEntriesAsync"/>
    public ValueTask<IReadOnlyList<Entry>> ReadEntriesAsync(
        BucketId bucket, LogIndex first, LogIndex end, long maxBytes, CancellationToken cancellationToken) =>
        _reader.ReadEntriesAsync(bucket, first, end, maxBytes, cancellationToken);

    /// <summary>Waits for the retry interval before another attempt to get a file handle.</summary>
    /// <exception cref="StoreException">The log failed or was closed.</exception>
    public async ValueTask PauseAsync()
    {
        await Task.Delay(FullDiskRetry.Interval, _environment.Time);
        if (Failure is { } failure)
        {
            throw failure;
        }
    }

    /// <summary>Makes all queued appends durable, starts an empty segment whose header records the end of the previous one, and closes the files.</summary>
    public async ValueTask DisposeAsync()
    {
        _queue.Close();
        Wake();
        await _loop.DisposeAsync();
        _environment.Encryption?.Dispose();
    }
}
