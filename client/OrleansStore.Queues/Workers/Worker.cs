using OrleansStore.Client;
using OrleansStore.Contract.Jobs;
using OrleansStore.Queues.Records;

namespace OrleansStore.Queues.Workers;

/// <summary>Claims jobs whenever it has a free slot. An instance runs once.</summary>
/// <remarks>
/// A worker that stops must not abandon a claim, because the jobs of that would lose an attempt. So claims wait only briefly, and an idle worker waits with
/// a request that takes no job.
/// </remarks>
internal sealed class Worker(StoredQueue queue, WorkerOptions options, JobRunner runner)
{
    private static readonly TimeSpan ClaimWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan IdleWait = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10);

    private volatile bool _hasFoundKeyspace;

    /// <summary>Works until it is stopped.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using var abandon = new CancellationTokenSource();
        using var grace = stop.Token.Register(() => abandon.CancelAfter(StopGrace));
        var attempts = new Attempts(queue, options, claim => runner.RunAsync(claim, stop.Token), failure => IsTolerated(failure, stop.Token));
        Task[] loops = [RepeatAsync(() => WorkAsync(attempts, stop.Token, abandon.Token), stop.Token), RepeatAsync(() => ReportAsync(stop.Token), stop.Token)];
        await Task.WhenAny(loops).ConfigureAwait(false);
        await stop.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll([.. loops, attempts.EndAsync()]).ConfigureAwait(false);
    }

    /// <summary>Makes one attempt at each job that is due now, and returns their number.</summary>
    public async Task<int> RunDueAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var attempts = new Attempts(queue, options, claim => runner.RunAsync(claim, cancellationToken), static _ => false);
        try
        {
            // The first claim also returns expired attempts to the queue, and fires schedules. Jobs that fail or are added later get later keys.
            var answer = await attempts.ClaimAsync(new ClaimBody(Limit: 0, Now: queue.OwnTime), cancellationToken).ConfigureAwait(false);
            var last = answer.Due ? await FindLastDueAsync(answer.Now ?? queue.Now, cancellationToken).ConfigureAwait(false) : null;
            while (last is not null && (answer.Due || answer.Drain || answer.Jobs.Count > 0))
            {
                await attempts.WaitForSlotAsync(cancellationToken).ConfigureAwait(false);
                answer = await attempts.ClaimAsync(new ClaimBody(Through: last, Now: queue.OwnTime), CancellationToken.None).ConfigureAwait(false);
                await (answer.Drain ? attempts.DrainAsync(cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
            }
        }
        finally
        {
            await attempts.EndAsync().ConfigureAwait(false);
        }

        return attempts.Started;
    }

    private async Task<StoreKey?> FindLastDueAsync(WallTime now, CancellationToken cancellationToken)
    {
        var (waiting, last) = (queue.Keys.Waiting, default(StoreKey?));
        var scan = new ScanOptions { Prefix = waiting, End = QueueKeys.EndOfDue(waiting, now), Descending = true, Limit = 1, IncludeValues = false };
        await foreach (var item in queue.Store.ScanAsync(scan, cancellationToken).ConfigureAwait(false))
        {
            last = queue.ToKeyspace(item.Key);
        }

        return last;
    }

    private async Task WorkAsync(Attempts attempts, CancellationToken stop, CancellationToken abandon)
    {
        await attempts.WaitForSlotAsync(stop).ConfigureAwait(false);
        var claim = new ClaimBody(Wait: ClaimWait, Now: queue.OwnTime);
        if (attempts.TryClaimAhead(claim, abandon))
        {
            return;
        }

        var answer = await attempts.ClaimAsync(claim, abandon).ConfigureAwait(false);
        _hasFoundKeyspace = true;
        await (answer.Drain ? attempts.DrainAsync(stop) : Task.CompletedTask).ConfigureAwait(false);

        // The server cannot know when a clock of the program advances, so such a worker keeps asking.
        while (answer is { Jobs: [], Drain: false, Due: false } && queue.OwnTime is null)
        {
            answer = await attempts.ClaimAsync(new ClaimBody(Limit: 0, IdleWait), stop).ConfigureAwait(false);
        }
    }

    private async Task ReportAsync(CancellationToken stop)
    {
        var next = Task.Delay(ReportInterval, queue.Clock, stop);
        if (QueueTelemetry.WantsStatistics)
        {
            QueueTelemetry.Record(queue.Keys.Name, await queue.GetStatisticsAsync(stop).ConfigureAwait(false));
        }

        await next.ConfigureAwait(false);
    }

    private async Task RepeatAsync(Func<Task> step, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await step().ConfigureAwait(false);
            }
            catch (Exception failure) when (IsTolerated(failure, stop))
            {
                // The store does not recover by the clock of a test.
                await Task.Delay(StoredQueue.RetryDelay, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Returns whether the worker goes on, or is stopping anyway. It logs the errors of the store.</summary>
    private bool IsTolerated(Exception failure, CancellationToken stop)
    {
        if (failure is StoreException error && !IsFatal(error))
        {
            options.Logger.Interrupted(error, queue.Keys.Name);
            return true;
        }

        return failure is OperationCanceledException && stop.IsCancellationRequested;
    }

    // Repeating a request that the store refuses for these reasons would hide a wrong configuration. A keyspace is also missing while a restore replaces it.
    private bool IsFatal(StoreException error) =>
        error.Code is ErrorCode.Forbidden or ErrorCode.Unauthenticated || (error.Code == ErrorCode.KeyspaceNotFound && !_hasFoundKeyspace);
}
