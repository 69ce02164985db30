using OrleansStore.Storage.Files;

namespace OrleansStore.Archive.Targets;

/// <summary>Makes the calls of one operation to a target. It gives up an attempt without progress, and repeats a failed one. Safe for concurrent use.</summary>
/// <remarks>An attempt that was given up may still use its buffer, and may still take effect.</remarks>
/// <param name="target">The target.</param>
/// <param name="time">The clock for deadlines and pauses.</param>
/// <param name="retryTime">For how long a call is repeated. It gets three attempts in any case.</param>
internal sealed class TargetCalls(IBackupTarget target, TimeProvider time, TimeSpan retryTime)
{
    private const int MinAttempts = 3;

    // Buffers of the system take this much of an upload at once. They then drain without any sign of progress, at least at this rate.
    private const int MaxBufferedBytes = 4 * 1024 * 1024;
    private const double MinBytesPerSecond = 256 * 1024;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(5);

    // This also limits each call to a target that reports no progress.
    private static readonly TimeSpan MaxStallTimeout = TimeSpan.FromMinutes(5);

    private int _failingCalls;
    private int _repeatedCalls;
    private volatile string? _lastFailure;

    // The longest wait of the latest calls that succeeded, which fades with each one. A target that is always slow must not get every call twice.
    private long _latencyTicks;

    // A call has run out of attempts, and none has succeeded since. Further ones are not repeated, so that the cleanup of the operation ends soon.
    private volatile bool _isDown;

    public IBackupTarget Target => target;

    /// <summary>Whether an object counts as unreadable if only its reads keep failing. Set it if the store can write the object again.</summary>
    public bool GivesUpObjects { get; init; }

    /// <summary>The latest failure of a call that is being repeated; null if there is no such call.</summary>
    public string? Retrying => Volatile.Read(ref _failingCalls) > 0 ? _lastFailure : null;

    /// <summary>Describes the calls that succeeded only when they were repeated; null if there were none.</summary>
    public string? Report => Volatile.Read(ref _repeatedCalls) is > 0 and var count ? $"Calls that had to be repeated: {count}. {_lastFailure}" : null;

    /// <summary>Runs a call.</summary>
    /// <param name="what">Describes it for an error, as in <c>read NAME</c>.</param>
    /// <param name="sentBytes">The size of its upload.</param>
    /// <param name="attempt">Makes one attempt, and reports its progress.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unavailable"/> or <see cref="ErrorCode.DiskFull"/>. The last failure is its cause.</exception>
    public async Task<T> RunAsync<T>(string what, int sentBytes, Func<Action, CancellationToken, Task<T>> attempt, CancellationToken cancellationToken)
    {
        var (began, pause, failures) = (time.GetTimestamp(), FirstPause, 0);
        var stallTimeout = ChooseStallTimeout(sentBytes);
        try
        {
            for (; ; pause = Double(pause, MaxPause))
            {
                try
                {
                    var result = await WatchAsync(attempt, stallTimeout, cancellationToken);
                    Interlocked.Add(ref _repeatedCalls, Math.Min(failures, 1));
                    _isDown = false;
                    return result;
                }
                catch (IOException failure)
                {
                    var message = _lastFailure = $"The backup target {target.Location} failed to {what}: {failure.Message}";
                    Interlocked.Add(ref _failingCalls, ++failures == 1 ? 1 : 0);
                    var isFinal = failure is DiskFullException or TargetRefusedException;
                    if (isFinal || _isDown || (failures >= MinAttempts && time.GetElapsedTime(began) >= retryTime))
                    {
                        _isDown |= !isFinal;
                        var code = failure is DiskFullException ? ErrorCode.DiskFull : ErrorCode.Unavailable;
                        throw new StoreException(code, message, isTransient: true, failure);
                    }

                    // The target may only be slow.
                    stallTimeout = failure.InnerException is TimeoutException ? Double(stallTimeout, MaxStallTimeout) : stallTimeout;
                }

                await Task.Delay(pause, time, cancellationToken);
            }
        }
        finally
        {
            Interlocked.Add(ref _failingCalls, -Math.Min(failures, 1));
        }
    }

    private static TimeSpan Double(TimeSpan duration, TimeSpan max) => duration * 2 < max ? duration * 2 : max;

    private TimeSpan ChooseStallTimeout(int sentBytes)
    {
        var usual = (target as IProgressTarget)?.StallTimeout ?? MaxStallTimeout;
        var learned = Double(TimeSpan.FromTicks(Volatile.Read(ref _latencyTicks)), MaxStallTimeout);
        return (learned > usual ? learned : usual) + TimeSpan.FromSeconds(Math.Min(sentBytes, MaxBufferedBytes) / MinBytesPerSecond);
    }

    private async Task<T> WatchAsync<T>(Func<Action, CancellationToken, Task<T>> attempt, TimeSpan stallTimeout, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var progressAt = time.GetTimestamp();
        var running = attempt(() => Volatile.Write(ref progressAt, time.GetTimestamp()), stop.Token);
        while (!running.IsCompleted)
        {
            var left = stallTimeout - time.GetElapsedTime(Volatile.Read(ref progressAt));
            if (left < TimeSpan.FromMilliseconds(1) || cancellationToken.IsCancellationRequested)
            {
                // CancelAsync would run the callbacks on the thread pool, and so leave the scheduler.
                stop.Cancel();
                cancellationToken.ThrowIfCancellationRequested();
                throw new IOException($"It made no progress for {stallTimeout.TotalSeconds:0} s.", new TimeoutException());
            }

            await ((Task)running).WaitAsync(left, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }

        var (result, latency) = (await running, time.GetElapsedTime(Volatile.Read(ref progressAt)));
        Volatile.Write(ref _latencyTicks, Math.Max(latency.Ticks, Volatile.Read(ref _latencyTicks) / 8 * 7));
        return result;
    }
}
