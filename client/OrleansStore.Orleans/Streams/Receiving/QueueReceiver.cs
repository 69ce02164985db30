using Microsoft.Extensions.Logging;
using Orleans.Streams;
using OrleansStore.Orleans.Records;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>Performs the IO for the cache of one queue. All its loops run on the scheduler of the pulling agent, so they need no locks.</summary>
internal sealed partial class QueueReceiver(
    QueueLog log, EventCache cache, string serviceId, TimeSpan retention, TimeProvider clock, ILogger logger, QueueMetrics metrics, CancellationToken disposed)
    : IQueueAdapterReceiver, IDisposable
{
    private const int MaxIncomingBytes = 1 << 20;

    // The agent cannot shut down during a pull.
    private static readonly TimeSpan MaxPullWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxQuietLag = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(disposed);
    private readonly Queue<StoredEvent> _incoming = new();
    private readonly Signal _taken = new();
    private Task _loops = Task.CompletedTask;
    private long _incomingBytes;
    private long? _lastRead;
    private long _storedCheckpoint;
    private long? _lagWarned;

    public Task Initialize(TimeSpan timeout)
    {
        _loops = Task.WhenAll(
            RepeatAsync("read new events", FollowAsync),
            RepeatAsync("read earlier events", ReplayAsync),
            RepeatAsync("store its checkpoint and dead letters", RecordProgressAsync),
            RepeatAsync("delete old events", token => log.TrimAsync(Math.Min(cache.Checkpoint, QueueKeys.NumberAt(clock.GetUtcNow() - retention)), token)));
        return Task.CompletedTask;
    }

    public async Task<IList<IBatchContainer>> GetQueueMessagesAsync(int maxCount)
    {
        cache.BeginPull();
        var notices = cache.TakeNotices(_incoming, maxCount);
        if (notices.Count == 0 && _incoming.Count == 0)
        {
            // The only exception is the timeout, after which the agent pulls again.
            await cache.Changed.WaitAsync().WaitAsync(MaxPullWait, clock)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
            notices = cache.TakeNotices(_incoming, maxCount);
        }

        if (_incoming.Count == 0)
        {
            _incomingBytes = 0;
            _taken.Set();
        }

        return notices;
    }

    /// <summary>Orleans reports only evictions here. The cursors know what was delivered.</summary>
    public Task MessagesDeliveredAsync(IList<IBatchContainer> messages) => Task.CompletedTask;

    public async Task Shutdown(TimeSpan timeout)
    {
        await _stop.CancelAsync();
        await _loops;
        Dispose();
        metrics.Remove(log.Queue);
        using var deadline = new CancellationTokenSource(timeout, clock);
        await StoreCheckpointAsync(isProbe: false, deadline.Token);
    }

    public void Dispose() => _stop.Dispose();

    [LoggerMessage(10, LogLevel.Warning, "The receiver of stream queue {Queue} could not {Action}. It keeps trying.")]
    private static partial void LogFailed(ILogger logger, Exception error, QueueLog queue, string action);

    [LoggerMessage(11, LogLevel.Error, "The events {First} to {Last} of stream queue {Queue} expired before this service had a checkpoint.")]
    private static partial void LogExpired(ILogger logger, long first, long last, QueueLog queue);

    [LoggerMessage(12, LogLevel.Debug, "The watch of stream queue {Queue} fell behind the store's history. The receiver reads the records instead.")]
    private static partial void LogWatchBehind(ILogger logger, QueueLog queue);

    [LoggerMessage(
        13, LogLevel.Warning, "Stream queue {Queue} is {Lag} behind, and waits for a subscriber of stream {Stream}. A restart repeats all later events.")]
    private static partial void LogLag(ILogger logger, QueueLog queue, TimeSpan lag, StreamId stream);

    [LoggerMessage(
        14, LogLevel.Error, "Subscription {Subscription} kept refusing event {Number} of stream {Stream}. The event is kept; read it with StreamDeadLetters.")]
    private static partial void LogDeadLetter(ILogger logger, Exception? error, Guid subscription, long number, StreamId stream);

    private async Task RepeatAsync(string action, Func<CancellationToken, Task> step)
    {
        for (long? warned = null; !_stop.IsCancellationRequested;)
        {
            try
            {
                await step(_stop.Token);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (OrleansException error) when (ProviderFailure.CodeOf(error) == ErrorCode.Compacted)
            {
                LogWatchBehind(logger, log);
            }
            catch (Exception error)
            {
                if (warned is null || clock.GetElapsedTime(warned.Value) > WarningInterval)
                {
                    LogFailed(logger, error, log, action);
                    warned = clock.GetTimestamp();
                }
            }

            await Task.Delay(Pause, clock, _stop.Token)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        if (_lastRead is null)
        {
            var checkpoint = await log.ReadCheckpointAsync(serviceId, cancellationToken);
            cache.Start(Math.Max(checkpoint, await log.ReadExpiredAsync(cancellationToken)));
            (_lastRead, _storedCheckpoint) = (checkpoint == 0 ? cache.Checkpoint : checkpoint, checkpoint);
        }

        await foreach (var page in log.FollowAsync(_lastRead.Value, cancellationToken))
        {
            if (page.Expired > _lastRead)
            {
                LogExpired(logger, _lastRead.Value + 1, page.Expired, log);
                _lastRead = page.Expired;
            }

            foreach (var next in page.Events.Where(each => each.Number > _lastRead))
            {
                _incoming.Enqueue(next);
                (_lastRead, _incomingBytes) = (next.Number, _incomingBytes + next.MemoryBytes);
            }

            cache.Changed.Set();
            while (_incomingBytes > MaxIncomingBytes)
            {
                await _taken.WaitAsync().WaitAsync(cancellationToken);
            }
        }
    }

    private async Task ReplayAsync(CancellationToken cancellationToken)
    {
        cache.Replays.WakeAll();
        while (true)
        {
            if (cache.Replays.Next is not { } after)
            {
                await cache.Replays.Requested.WaitAsync().WaitAsync(cancellationToken);
                continue;
            }

            var received = cache.Received;
            var page = await log.ReadAsync(after, cancellationToken);
            cache.Replay(after, received, page);
        }
    }

    private async Task RecordProgressAsync(CancellationToken cancellationToken)
    {
        try
        {
            // A subscriber's exception need not reveal an outage of the store, so the store is tested while a delivery fails.
            await StoreCheckpointAsync(isProbe: cache.HasFailingDelivery, cancellationToken);
            while (cache.Refused.TryPeek(out var refused))
            {
                await log.WriteDeadLetterAsync(serviceId, refused.Event, refused.Failure.Subscription, cancellationToken);
                cache.Refused.Dequeue();
                metrics.CountDeadLetter(log.Queue);
                LogDeadLetter(logger, refused.Failure.Error, refused.Failure.Subscription, refused.Event.Number, refused.Event.Stream);
            }
        }
        catch (OrleansException)
        {
            cache.RecordOutage();
            throw;
        }
        finally
        {
            ReportLag();
        }
    }

    private void ReportLag()
    {
        var lag = metrics.RecordLag(log.Queue, cache.OldestPending ?? _incoming.FirstOrDefault()?.Number);
        if (lag > MaxQuietLag && (_lagWarned is null || clock.GetElapsedTime(_lagWarned.Value) > WarningInterval) && cache.SlowestStream is { } stream)
        {
            LogLag(logger, log, lag, stream);
            _lagWarned = clock.GetTimestamp();
        }
    }

    private async Task StoreCheckpointAsync(bool isProbe, CancellationToken cancellationToken)
    {
        var checkpoint = cache.AdvanceCheckpoint();
        if (isProbe || checkpoint > _storedCheckpoint)
        {
            await log.WriteCheckpointAsync(serviceId, checkpoint, cancellationToken);
            _storedCheckpoint = checkpoint;
        }
    }
}
