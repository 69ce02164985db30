using System.Threading.Channels;
using OrleansStore.Client;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues.Workers;

/// <summary>Follows a queue with a watch, and starts an attempt whenever it has a free slot and a due job. An instance runs once.</summary>
internal sealed class Worker
{
    private static readonly TimeSpan AnnounceInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RescanInterval = TimeSpan.FromSeconds(30);
    private static readonly WriteOptions Announcement = new() { TimeToLive = AnnounceInterval * 3 };

    private readonly StoredQueue _queue;
    private readonly WorkerOptions _options;
    private readonly JobRunner _runner;
    private readonly StoreKey _self;
    private readonly Channel<bool> _wakeUps = Channel.CreateBounded<bool>(1);

    // It is also the lock of the fields below.
    private readonly JobChooser _chooser;
    private readonly List<Task> _attempts = [];
    private long? _scannedAt;
    private bool _hasStartedJobs;

    public Worker(StoredQueue queue, WorkerOptions options, JobRunner runner)
    {
        (_queue, _options, _runner, _self) = (queue, options, runner, StoreKey.FromText($"{queue.Keys.Workers}{Guid.NewGuid():N}"));
        _chooser = new JobChooser(queue.Keys, _self);
    }

    private TimeProvider Clock => _queue.Clock;

    public async Task RunAsync(CancellationToken stopping)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task[] loops = [RepeatAsync(AnnounceAsync, stop.Token), RepeatAsync(WatchAsync, stop.Token), RepeatAsync(DispatchAsync, stop.Token)];
        await Task.WhenAny(loops).ConfigureAwait(false);
        await stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll([.. loops, .. _attempts, WithdrawAsync()]).ConfigureAwait(false);
    }

    // Repeating a request that the store refuses for these reasons would hide a wrong configuration.
    private static bool IsFatal(Exception error) =>
        error is not StoreException { Code: not (ErrorCode.Forbidden or ErrorCode.Unauthenticated or ErrorCode.KeyspaceNotFound) };

    private async Task RepeatAsync(Func<CancellationToken, Task> step, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await step(stop).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (StoreException error) when (!IsFatal(error))
            {
                await RecoverAsync(error, stop).ConfigureAwait(false);
            }
        }
    }

    // Whatever failed, this worker may now lack a job that is still in the queue.
    private async Task RecoverAsync(StoreException error, CancellationToken stop)
    {
        _options.Logger.Interrupted(error, _queue.Keys.Name);
        await Task.Delay(StoredQueue.RetryDelay, Clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Change(() => _scannedAt = null);
    }

    private async Task AnnounceAsync(CancellationToken stop)
    {
        var next = Task.Delay(AnnounceInterval, Clock, stop);
        bool takesJobs;
        lock (_chooser)
        {
            (takesJobs, _hasStartedJobs) = (_hasStartedJobs || _chooser.Taken.Count < _options.Concurrency, false);
        }

        try
        {
            // A worker whose slots are all stuck lets its record expire, so that no job prefers it.
            if (takesJobs)
            {
                // A cancelled write could follow the withdrawal. One with an unknown outcome is repeated at the next interval.
                _ = await _queue.Store.PutAsync(_self, default, options: Announcement, cancellationToken: CancellationToken.None).ConfigureAwait(false);
            }

            if (QueueTelemetry.WantsStatistics)
            {
                QueueTelemetry.Record(_queue.Keys.Name, await _queue.GetStatisticsAsync(stop).ConfigureAwait(false));
            }
        }
        catch (StoreException error) when (!IsFatal(error))
        {
            _options.Logger.Interrupted(error, _queue.Keys.Name);
        }

        await next.ConfigureAwait(false);
    }

    private async Task WithdrawAsync()
    {
        try
        {
            _ = await _queue.Store.DeleteAsync(_self, options: new() { Timeout = TimeSpan.FromSeconds(3) }).ConfigureAwait(false);
        }
        catch (StoreException error)
        {
            // The record expires by itself.
            _options.Logger.Interrupted(error, _queue.Keys.Name);
        }
    }

    private async Task WatchAsync(CancellationToken stop)
    {
        var request = WatchRequest.ForPrefix(_queue.Keys.All) with { IncludeValues = false };
        await foreach (var received in _queue.Store.WatchAsync(request, stop).ConfigureAwait(false))
        {
            Change(() =>
            {
                _scannedAt = received.Kind == WatchEventKind.Open ? null : _scannedAt;
                foreach (var change in received.Changes?.Changes ?? [])
                {
                    _chooser.Apply(change.Key, exists: change.Kind == RecordChangeKind.Put);
                }
            });
        }
    }

    private async Task DispatchAsync(CancellationToken stop)
    {
        await RefreshAsync(stop).ConfigureAwait(false);
        var now = Clock.GetUtcNow();
        var wakeAt = now + RescanInterval;
        List<Task> ended;
        lock (_chooser)
        {
            ended = _attempts.FindAll(static attempt => attempt.IsCompleted);
            ended.ForEach(attempt => _attempts.Remove(attempt));
            while (_chooser.Taken.Count < _options.Concurrency && _chooser.Take(now, ref wakeAt) is { } key)
            {
                _hasStartedJobs = true;
                _attempts.Add(AttemptAsync(key, stop));
                _ = _attempts[^1].ContinueWith(_ => Wake(), CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
            }

            wakeAt = Array.Exists(_chooser.Backlogs, static backlog => backlog.NeedsMore) ? now : wakeAt;
        }

        // This throws the fatal error of an attempt.
        await Task.WhenAll(ended).ConfigureAwait(false);

        // Timers count whole milliseconds. The second look at the clock covers a jump since the first.
        var wait = TimeSpan.FromMilliseconds(Math.Ceiling((wakeAt - now).TotalMilliseconds));
        using var timer = Clock.CreateTimer(_ => Wake(), state: null, wait, Timeout.InfiniteTimeSpan);
        _ = Clock.GetUtcNow() < wakeAt && await _wakeUps.Reader.ReadAsync(stop).ConfigureAwait(false);
    }

    private async Task AttemptAsync(StoreKey key, CancellationToken stop)
    {
        // The caller holds the lock, and a handler may block.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            await _runner.RunAsync(key, stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The job was not claimed yet.
        }
        catch (StoreException error) when (!IsFatal(error))
        {
            await RecoverAsync(error, stop).ConfigureAwait(false);
        }
        finally
        {
            Change(() => _chooser.Taken.Remove(key));
        }
    }

    /// <summary>Scans from the start after the watch has opened, after an error, and at intervals. Otherwise it only refills a backlog that runs low.</summary>
    private async Task RefreshAsync(CancellationToken stop)
    {
        bool fromStart;
        lock (_chooser)
        {
            fromStart = _scannedAt is not { } last || Clock.GetElapsedTime(last) >= RescanInterval;
            if (fromStart)
            {
                _scannedAt = Clock.GetTimestamp();
                _chooser.ForgetWorkers();
            }
        }

        await Task.WhenAll(_chooser.Backlogs.Select(FillAsync).Append(fromStart ? ListWorkersAsync() : Task.CompletedTask)).ConfigureAwait(false);

        async Task FillAsync(Backlog backlog)
        {
            ScanOptions? scan;
            lock (_chooser)
            {
                scan = fromStart || backlog.NeedsMore ? backlog.StartScan(fromStart) : null;
            }

            if (scan is not null)
            {
                var keys = await ListAsync(scan, stop).ConfigureAwait(false);
                Change(() => backlog.EndScan(keys));
            }
        }

        async Task ListWorkersAsync()
        {
            var workers = await ListAsync(ScanOptions.OfPrefix(_queue.Keys.Workers) with { Limit = ScanRequest.MaxLimit }, stop).ConfigureAwait(false);
            Change(() => workers.ForEach(worker => _chooser.Apply(worker, exists: true)));
        }
    }

    private async Task<List<StoreKey>> ListAsync(ScanOptions scan, CancellationToken stop)
    {
        List<StoreKey> keys = [];
        await foreach (var item in _queue.Store.ScanAsync(scan, stop).ConfigureAwait(false))
        {
            keys.Add(item.Key);
        }

        return keys;
    }

    private void Change(Action change)
    {
        lock (_chooser)
        {
            change();
        }

        Wake();
    }

    private void Wake() => _wakeUps.Writer.TryWrite(true);
}
