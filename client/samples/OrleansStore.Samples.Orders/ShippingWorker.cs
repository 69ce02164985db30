using System.Text;
using System.Threading.Channels;
using OrleansStore.Client;

namespace OrleansStore.Samples.Orders;

/// <summary>Claims the jobs that are due, and ships their orders. Any number of instances can run it.</summary>
internal sealed partial class ShippingWorker(IStore store, Carrier carrier, TimeProvider clock, ILogger<ShippingWorker> logger) : BackgroundService
{
    public const int MaxFailures = 3;

    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly LockOptions Claim = new() { TimeToLive = TimeSpan.FromSeconds(10) };

    private readonly Channel<bool> _wakeUps = Channel.CreateBounded<bool>(1);

    /// <summary>Makes one attempt for each job that is due and that no other worker has claimed.</summary>
    public async Task RunDueJobsAsync(CancellationToken cancellationToken)
    {
        var due = new ScanOptions { End = Encoding.UTF8.GetBytes(Keys.At(Keys.Jobs, clock.GetUtcNow().AddTicks(1))), IncludeValues = false };
        await foreach (var listed in store.ScanAsync(Keys.Jobs, due, cancellationToken))
        {
            // Another worker may have finished the job since the scan, so it is read under the lock.
            await using var claim = await store.TryAcquireLockAsync(listed.Key, Claim, cancellationToken);
            if (claim is not null && await store.AsJson<ShippingJob>().GetAsync(listed.Key, cancellationToken) is { } job)
            {
                await AttemptAsync(claim, job, cancellationToken);
            }
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(RepeatAsync(WatchAsync, stoppingToken), RepeatAsync(WorkAsync, stoppingToken));

    [LoggerMessage(1, LogLevel.Warning, "Attempt {Attempt} of {MaxAttempts} to ship order {Order} failed.")]
    private static partial void LogAttemptFailed(ILogger logger, Exception error, int attempt, int maxAttempts, string order);

    [LoggerMessage(2, LogLevel.Warning, "The shipping worker was interrupted. Its jobs stay in the queue, and it starts again.")]
    private static partial void LogInterrupted(ILogger logger, Exception error);

    private async Task AttemptAsync(StoreLock claim, StoreItem<ShippingJob> job, CancellationToken cancellationToken)
    {
        using var claimed = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, claim.HandleLostToken);
        var order = job.Value.Order;

        // The store refuses a write through claim.Store once the lock is lost.
        var result = claim.Store.Transact().WhenUnchanged(job.Key, job).Delete(job.Key);
        try
        {
            result.Put(Keys.Shipment(order.Id), await carrier(order, claimed.Token)).Increment(Keys.ShipmentCount);
        }
        catch (Exception error) when (!claimed.IsCancellationRequested)
        {
            var failed = new ShippingJob(order, job.Value.Failures + 1, error.Message);
            LogAttemptFailed(logger, error, failed.Failures, MaxFailures, order.Id);
            var (queue, delay) = failed.Failures < MaxFailures ? (Keys.Jobs, RetryDelay * failed.Failures) : (Keys.DeadJobs, TimeSpan.Zero);
            result.PutJson(Keys.At(queue, clock.GetUtcNow() + delay, order.Id), failed);
        }

        await result.CommitAsync(cancellationToken).ThrowIfNotApplied();
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        await foreach (var _ in store.WatchAsync(WatchRequest.ForPrefix(Keys.Jobs) with { IncludeValues = false }, cancellationToken))
        {
            _wakeUps.Writer.TryWrite(true);
        }
    }

    private async Task WorkAsync(CancellationToken cancellationToken)
    {
        // No record changes when a retry becomes due or the lock of a dead worker expires.
        await using var poll = new Timer(_ => _wakeUps.Writer.TryWrite(true), state: null, TimeSpan.Zero, PollInterval);
        await foreach (var _ in _wakeUps.Reader.ReadAllAsync(cancellationToken))
        {
            await RunDueJobsAsync(cancellationToken);
        }
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> loop, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await loop(cancellationToken);
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                LogInterrupted(logger, error);
            }

            await Task.Delay(PollInterval, cancellationToken);
        }
    }
}
