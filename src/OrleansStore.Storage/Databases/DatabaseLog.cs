using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using OrleansStore.Consensus;
using OrleansStore.Storage.Log;

namespace OrleansStore.Storage.Databases;

/// <summary>The log of all buckets of a silo in a database. One statement and one commit make the queued appends of all buckets durable.</summary>
/// <remarks>
/// <para>At most one flush is in progress, and appends that arrive during it form the next one. Each flush has a number and takes effect at most once per
/// bucket, so it can be retried after an unknown outcome: (1) the connection is closed, (2) the state stored under the writer epoch is read again once any
/// statement on the old connection has finished, and (3) only the missing changes are resent.</para> <para>Invariants: (1) An append is reported as durable
/// only after its commit was confirmed or found in the database. (2) A superseded writer fails only its own bucket. (3) Nothing fails while the database is
/// unavailable: appends wait in a bounded queue. (4) After a permanent failure, every operation fails with the first error.</para>
/// <para>Most of a flush's cost is fixed, so the loop first yields to other work. It uses no timer, which would add latency on an idle machine.</para>
/// </remarks>
internal sealed partial class DatabaseLog : IAsyncDisposable
{
    private static readonly TimeSpan RestAfterFull = TimeSpan.FromSeconds(10);

    private readonly DatabaseEnvironment _environment;
    private readonly SiloClaim _claim;
    private readonly ILogCompletions _completions;
    private readonly IFlushObserver _observer;
    private readonly ILogger _logger;
    private readonly AsyncSignal _signal = new();
    private readonly CancellationTokenSource _abandon = new();
    private readonly Task _loop;

    // Guards the fields below.
    private readonly Lock _gate = new();
    private AppendBatch _filling = new();
    private AppendBatch _writing = new();
    private List<ReplicaWriter> _releases = [];
    private StoreException? _failure;
    private bool _isThrottled;
    private bool _isStopping;
    private bool _isWriting;
    private StorageStatistics _statistics;

    // One writer of the last confirmed flush. Commits are ordered, so a server that has this flush also has all earlier ones.
    private volatile StrongBox<FlushTrace>? _lastConfirmed;
    private volatile string? _impediment;

    // When the database last reported a full disk, or null if it never has. Guarded by _gate.
    private long? _fullAt;

    /// <param name="environment">The database and the other dependencies.</param>
    /// <param name="claim">The claim that the writers act under.</param>
    /// <param name="completions">Receives the outcomes of appends.</param>
    /// <param name="observer">Receives the outcome of each bucket's change in a flush.</param>
    public DatabaseLog(DatabaseEnvironment environment, SiloClaim claim, ILogCompletions completions, IFlushObserver observer)
    {
        _environment = environment;
        _claim = claim;
        _completions = completions;
        _observer = observer;
        _logger = environment.Logger;
        _loop = Task.Factory.StartNew(RunAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, environment.Scheduler).Unwrap();
    }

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

    /// <summary>One bucket's trace of the last confirmed flush, or null before the first flush.</summary>
    public FlushTrace? LastConfirmed => _lastConfirmed?.Value;

    /// <summary>Whether a database lacks a flush that it had confirmed.</summary>
    /// <param name="confirmed">The flush.</param>
    /// <param name="found">The database's current trace for that bucket, or null if it has none.</param>
    public static bool HasForgotten(in FlushTrace confirmed, FlushTrace? found) =>
        found is not { } trace || trace.Writer.Epoch.Value < confirmed.Writer.Epoch.Value
        || (trace.Writer.Epoch == confirmed.Writer.Epoch && trace.LastFlush < confirmed.LastFlush);

    /// <summary>Returns the error message for a lost flush.</summary>
    public string DescribeForgotten(in FlushTrace confirmed) =>
        $"{_environment.Database.Name} was rolled back to an earlier time: it lacks flush {confirmed.LastFlush} of bucket {confirmed.Writer.Bucket}, which " +
        $"it had confirmed.";

    /// <summary>The reason why flushes are currently failing, or null if they succeed.</summary>
    public string? Impediment => _impediment;

    /// <summary>
    /// Low while the database's disk is too full for a flush, and for a while afterwards. The delay is needed because the database does not report its free
    /// space, and new puts would use the space that deletes need. The flush is retried until it fits, so the state recovers by itself.
    /// </summary>
    public DiskSpaceState Space
    {
        get
        {
            lock (_gate)
            {
                return _fullAt is { } at && _environment.Time.GetElapsedTime(at) < RestAfterFull ? DiskSpaceState.Low : DiskSpaceState.Ample;
            }
        }
    }

    public StorageStatistics Statistics
    {
        get
        {
            lock (_gate)
            {
                return _statistics with { QueuedBytes = _filling.SizeBytes };
            }
        }
    }

    /// <summary>Queues an append of a writer; see <see cref="IReplicaLog.TryAppend"/>.</summary>
    public AppendStatus TryAppend(DatabaseReplicaLog writer, in LogAppend append, in AppendRules.CheckedAppend result, ulong token)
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

            if (_filling.SizeBytes > 0 && _filling.SizeBytes + result.SizeBytes > _environment.Options.MaxBatchBytes)
            {
                _isThrottled = true;
                return AppendStatus.Throttled;
            }

            NoteQueued();
            _filling.Add(writer.Key, append, result, new QueuedCompletion(writer.Bucket, writer.Writer, token, Barrier: null));
        }

        _signal.Set();
        return AppendStatus.Queued;
    }

    /// <summary>Waits until everything queued before is durable.</summary>
    /// <exception cref="StoreException">The log failed or was closed.</exception>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource barrier;
        lock (_gate)
        {
            ThrowIfFailed();
            if (_filling.IsEmpty && !_isWriting)
            {
                return;
            }

            _filling.AddBarrier(barrier = NewBarrier());
        }

        await WaitAsync(barrier, cancellationToken);
    }

    /// <summary>Writes an internal append of the storage and waits until it is durable. It is not throttled.</summary>
    /// <exception cref="StoreException">The log failed or was closed.</exception>
    public async Task AppendAsync(DatabaseReplicaLog writer, LogAppend append, AppendRules.CheckedAppend result, CancellationToken cancellationToken)
    {
        TaskCompletionSource barrier;
        lock (_gate)
        {
            ThrowIfFailed();
            NoteQueued();
            _filling.Add(writer.Key, append, result, new QueuedCompletion(writer.Bucket, writer.Writer, 0, barrier = NewBarrier()));
        }

        await WaitAsync(barrier, cancellationToken);
    }

    /// <summary>Schedules the release of a closed writer's hold, which happens after its queued appends are durable.</summary>
    public void Release(ReplicaWriter writer)
    {
        lock (_gate)
        {
            _releases.Add(writer);
        }

        _signal.Set();
    }

    public async ValueTask<IReadOnlyList<Entry>> ReadEntriesAsync(
        BucketId bucket, LogIndex first, LogIndex end, long maxBytes, CancellationToken cancellationToken) =>
        Failure is { } failure
            ? throw failure
            : await _environment.RetryAsync(token => _environment.Database.ReadEntriesAsync(bucket, first, end, maxBytes, token), cancellationToken);

    /// <summary>Fails the log permanently.</summary>
    public void Poison(StoreException reason)
    {
        lock (_gate)
        {
            _failure ??= reason;
        }

        _signal.Set();
    }

    /// <summary>Flushes the queued appends. Appends that are not durable within <see cref="DatabaseOptions.ClosePatience"/> fail.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _isStopping = true;
        }

        _signal.Set();
        await using (_environment.Time.CreateTimer(
            static abandon => ((CancellationTokenSource)abandon!).Cancel(), _abandon, _environment.Options.ClosePatience, Timeout.InfiniteTimeSpan))
        {
            await _loop;
        }

        _abandon.Dispose();
    }

    private void NoteQueued()
    {
        if (_filling.IsEmpty)
        {
            _filling.FirstQueuedAt = _environment.Time.GetTimestamp();
        }
    }

    private static TaskCompletionSource NewBarrier() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task WaitAsync(TaskCompletionSource barrier, CancellationToken cancellationToken)
    {
        _signal.Set();
        await using var registration = cancellationToken.UnsafeRegister(
            static (waiting, token) => ((TaskCompletionSource)waiting!).TrySetCanceled(token), barrier);
        await barrier.Task;
    }

    // Called under the lock.
    private void ThrowIfFailed()
    {
        if (_failure is not null || _isStopping)
        {
            throw _failure ?? Closed();
        }
    }

    private static StoreException Closed() => new(ErrorCode.Closed, "The storage was closed.");
}
