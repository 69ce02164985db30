using OrleansStore.Buckets.Replicas;

namespace OrleansStore.Service.Watches;

/// <summary>Keeps a feed up to date by long-polling the replica for the next revision.</summary>
internal sealed class RunningFeed(BucketFeed feed, IWatchedBuckets buckets, CancellationToken stopping)
{
    // A replica in another process can fail and lose the pending request, so use a short timeout.
    private static readonly TimeSpan FarTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan NearTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private CancellationTokenSource? _stop;
    private bool _isStopped;

    public BucketFeed Feed => feed;

    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
            _stop?.Cancel();
        }
    }

    /// <summary>Runs until it is stopped.</summary>
    public async Task RunAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        lock (_gate)
        {
            _stop = _isStopped ? null : stop;
        }

        var delay = FirstRetryDelay;
        try
        {
            while (!_isStopped)
            {
                if (await ReadAsync(waits: true, buckets.IsNear(feed.Bucket) ? NearTimeout : FarTimeout, stop.Token))
                {
                    delay = FirstRetryDelay;
                    continue;
                }

                await Task.Delay(delay, buckets.Time, stop.Token);
                delay = delay * 2 < MaxRetryDelay ? delay * 2 : MaxRetryDelay;
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Expected: this is how the loop ends.
        }
        finally
        {
            lock (_gate)
            {
                _stop = null;
            }
        }
    }

    /// <summary>Reads the available changes without waiting for new ones.</summary>
    public async Task RefreshAsync() => await ReadAsync(waits: false, RefreshTimeout, stopping);

    private async ValueTask<bool> ReadAsync(bool waits, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var request = feed.IsStarted
            ? new HistoryRequest(null, feed.Through.Next, waits, buckets.Now + timeout) { OmitsPrevious = true }
            : new HistoryRequest(null, Revision.None, Waits: false, buckets.Now + RefreshTimeout);
        var answer = await buckets.ReadAsync(feed.Bucket, request, cancellationToken);
        if (answer.Status == HistoryAnswerStatus.Unavailable)
        {
            return false;
        }

        var skips = request.From == Revision.None || answer.Status == HistoryAnswerStatus.Compacted;
        feed.Take(answer, skips ? await RevisionTimes.FindBoundAsync(buckets, feed.Bucket, answer.Through, cancellationToken) : WallTime.Zero);
        return true;
    }
}
