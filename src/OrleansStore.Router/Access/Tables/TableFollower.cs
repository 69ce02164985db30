namespace OrleansStore.Service.Access.Tables;

/// <summary>Keeps the table of a process current. It reads the version of the stored table, and loads the table if the version has changed.</summary>
/// <remarks>
/// At most one refresh runs at a time, and all callers that wait for the next one share it. Safe for concurrent use.
/// <para>It polls, because a watch would need the same read to prove that it has missed nothing. Mode <c>audit</c> can report a denial for a grant that is
/// under a second old.</para>
/// </remarks>
/// <param name="records">The stored table.</param>
/// <param name="environment">The scheduler and the supervisor.</param>
/// <param name="time">The timers.</param>
/// <param name="now">The monotonic clock.</param>
/// <param name="onRefreshed">Called after each successful refresh, and told whether the table has changed.</param>
internal sealed class TableFollower(
    IAccessRecordStore records, FollowerEnvironment environment, TimeProvider time, Func<MonotonicTime> now, Action<bool> onRefreshed) : IDisposable
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>The shortest time between two refreshes that callers without rights can cause.</summary>
    public static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WaitAfterFailure = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private volatile TableSnapshot _current = new(AccessTable.Empty, ConfirmedAt: null);
    private volatile bool _hasFailed;
    private AccessTable? _written;
    private ITimer? _timer;
    private TaskCompletionSource<bool>? _next;
    private MonotonicTime? _lastStart;
    private bool _isPolling;
    private bool _isUrgent;
    private bool _isRunning;
    private bool _isDisposed;

    public TableSnapshot Current => _current;

    public bool HasFailed => _hasFailed;

    /// <summary>Starts or stops the periodic refresh. Without it, the bucket of the table can hibernate.</summary>
    public void SetPolling(bool isPolling)
    {
        lock (_lock)
        {
            _isPolling = isPolling;
            Schedule();
        }
    }

    /// <summary>Offers the table that this process has just written. A refresh that finds its version need not load it.</summary>
    public void Offer(AccessTable written) => Volatile.Write(ref _written, written);

    /// <summary>Waits for a refresh that starts after this call.</summary>
    /// <param name="isUrgent">Whether to start without regard to <see cref="MinInterval"/>.</param>
    /// <returns>Whether the table now includes every change that was acknowledged before the call.</returns>
    public async Task<bool> RefreshAsync(bool isUrgent)
    {
        Task<bool> next;
        lock (_lock)
        {
            if (_isDisposed)
            {
                return false;
            }

            _next ??= new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            _isUrgent |= isUrgent;
            Schedule();
            next = _next.Task;
        }

        // A caller's WaitAsync on the shared task itself would continue on the thread pool instead of the caller's scheduler.
        return await next;
    }

    /// <summary>Waits for a refresh on behalf of a caller with an unknown credential. After a failed refresh it waits only briefly.</summary>
    /// <remarks>
    /// Without a majority, a longer wait would outlast the client's timeout. Every client would then close its connection and open another, and the TLS
    /// handshakes would take the processor time that the store needs to recover.
    /// </remarks>
    /// <inheritdoc cref="RefreshAsync" path="/returns"/>
    public async Task<bool> RefreshForLookupAsync(CancellationToken cancellationToken)
    {
        var refresh = RefreshAsync(isUrgent: false);
        await ((Task)refresh).WaitAsync(_hasFailed ? WaitAfterFailure : Timeout.InfiniteTimeSpan, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        cancellationToken.ThrowIfCancellationRequested();
        return refresh.IsCompleted && await refresh;
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer?.Dispose();
            _next?.SetResult(false);
            _next = null;
        }
    }

    private void Schedule()
    {
        if (_isRunning || _isDisposed || (_next is null && !_isPolling))
        {
            return;
        }

        var interval = _isUrgent ? TimeSpan.Zero : _next is null ? PollInterval : MinInterval;
        var remaining = _lastStart is { } last ? last + interval - now() : TimeSpan.Zero;
        _timer ??= CreateTimer();
        _timer.Change(remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    // A refresh belongs to no caller, so it runs on a timer and without the ambient state of the caller that happened to be first.
    private ITimer CreateTimer()
    {
        using var suppressed = ExecutionContext.SuppressFlow();
        return time.CreateTimer(_ => Start(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private void Start() => _ = environment.Scheduler is { } scheduler
        ? Task.Factory.StartNew(RunAsync, CancellationToken.None, TaskCreationOptions.None, scheduler)
        : RunAsync();

    private async Task RunAsync()
    {
        TaskCompletionSource<bool>? waiting;
        var started = now();
        lock (_lock)
        {
            if (_isRunning || _isDisposed)
            {
                return;
            }

            (waiting, _next, _isUrgent, _isRunning, _lastStart) = (_next, null, false, true, started);
        }

        var results = environment.Supervisor.RecordOf("access-table");
        try
        {
            var before = _current.Table;
            var table = await ReadAsync(before);
            _hasFailed = table is null;
            if (table is not null)
            {
                // The age counts from before the read was sent, so a delayed response cannot make an old table look current.
                _current = new TableSnapshot(table, started);
                onRefreshed(table != before);
                results.NoteSuccess();
            }
            else
            {
                results.NoteFailure(new StoreException(ErrorCode.Unavailable, "The bucket with the users, roles and credentials did not respond."));
            }

            waiting?.SetResult(table is not null);
        }
        catch (Exception failure)
        {
            // The table ages, so requests are refused if the failure persists.
            results.NoteFailure(failure);
            waiting?.TrySetResult(false);
        }
        finally
        {
            lock (_lock)
            {
                _isRunning = false;
                Schedule();
            }
        }
    }

    /// <summary>Returns the current table, or null if its bucket did not respond.</summary>
    private async ValueTask<AccessTable?> ReadAsync(AccessTable known)
    {
        var version = await records.ReadAsync(AccessRecords.VersionKey, ReadTimeout);
        if (version.Status is not (ReadStatus.Found or ReadStatus.NotFound))
        {
            return null;
        }

        var stored = version.Record?.ModifyRevision ?? Revision.None;
        return stored == known.Version ? known
            : Interlocked.Exchange(ref _written, null) is { } written && written.Version == stored ? written
            : await LoadAsync(new TableLoad(known));
    }

    // All pages are read at the revision of the first, so a table that keeps changing can still be loaded.
    private async ValueTask<AccessTable?> LoadAsync(TableLoad load)
    {
        ReadMoment moment = default;
        for (ReadOnlyMemory<byte>? start = ReadOnlyMemory<byte>.Empty; start is { } from;)
        {
            var request = new ScanRequest(NamespaceId.System, AccessRecords.Prefix, from, limit: ScanRequest.MaxLimit, maxBytes: 1024 * 1024);
            var page = await records.ScanAsync(request.WithMoment(moment), ReadTimeout);
            if (page.Status != ReadStatus.Found)
            {
                return null;
            }

            load.Add(page.Records);
            start = page.Next;
            moment = moment.IsNow && start is not null ? ReadMoment.At(page.Revision) : moment;
        }

        return load.Finish();
    }
}
