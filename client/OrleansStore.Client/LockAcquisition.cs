namespace OrleansStore.Client;

/// <summary>One call that acquires a lock: joins its queue, waits for its turn, and leaves the queue if the call ends without the lock.</summary>
/// <param name="store">The store.</param>
/// <param name="name">The name of the lock.</param>
/// <param name="options">How to take the lock.</param>
/// <param name="wait">How long to wait while others hold the lock; null for no limit.</param>
internal sealed class LockAcquisition(IStore store, StoreKey name, LockOptions options, TimeSpan? wait)
{
    // The store keeps the queue entry of a silent waiter for this long, or for the time to live if that is shorter.
    private static readonly TimeSpan MaxPollTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    // How long a caller that gave up waits for the store to confirm that it left the queue. After that the attempt continues in the background.
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(2);

    private readonly ILockSource _source = LockExtensions.SourceOf(store);

    private TimeProvider Clock => _source.LockClock;

    /// <summary>Returns the lock, or null if others held it for longer than the caller waits.</summary>
    public async Task<StoreLock?> RunAsync(CancellationToken cancellationToken)
    {
        var started = Clock.GetTimestamp();
        while (true)
        {
            var sentAt = Clock.GetTimestamp();
            if (await JoinAsync(cancellationToken).ConfigureAwait(false) is not { } place)
            {
                return null;
            }

            var standing = LockStanding.Waiting;
            try
            {
                (standing, sentAt) = await AwaitTurnAsync(place, started, sentAt, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                if (standing == LockStanding.Waiting)
                {
                    await LeaveAsync(Task.FromResult<LockPlace?>(place)).ConfigureAwait(false);
                }
            }

            if (standing != LockStanding.Lost)
            {
                return standing == LockStanding.Held ? new StoreLock(store, _source, place.Token, options.TimeToLive, sentAt) : null;
            }

            // This process, or the store, stood still until the queue entry expired. Join the queue again.
        }
    }

    /// <summary>
    /// Acquires the lock or joins its queue. The request itself is never cancelled, because only its response identifies the entry to release.
    /// </summary>
    private async Task<LockPlace?> JoinAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var request = _source.TakeLockAsync(name, options, waits: wait != TimeSpan.Zero, timeout: null, CancellationToken.None).AsTask();
        try
        {
            return await request.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await LeaveAsync(request).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Polls until the lock is held, the queue entry is lost, or the wait is over. Also returns when the last request was sent.</summary>
    private async Task<(LockStanding Standing, long SentAt)> AwaitTurnAsync(LockPlace place, long started, long sentAt, CancellationToken cancellationToken)
    {
        var standing = place.IsHeld ? LockStanding.Held : LockStanding.Waiting;

        // A slow answer that says "held" may be outdated, so it is confirmed.
        while (standing == LockStanding.Waiting || (standing == LockStanding.Held && Clock.GetElapsedTime(sentAt) > options.TimeToLive / 2))
        {
            if (standing == LockStanding.Waiting && Clock.GetElapsedTime(started) >= wait)
            {
                break;
            }

            sentAt = Clock.GetTimestamp();
            standing = await PollAsync(place.Token, cancellationToken).ConfigureAwait(false);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return (standing, sentAt);
    }

    /// <summary>Sends a keep-alive. If the store does not answer, the caller keeps waiting, because the queue entry outlives several polls.</summary>
    private async ValueTask<LockStanding> PollAsync(LockToken place, CancellationToken cancellationToken)
    {
        try
        {
            var timeout = options.TimeToLive < MaxPollTimeout ? options.TimeToLive : MaxPollTimeout;
            return await _source.KeepLockAsync(place, timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreException e) when (e.IsTransient)
        {
            await Task.Delay(RetryPause, Clock, cancellationToken).ConfigureAwait(false);
            return LockStanding.Waiting;
        }
    }

    private async Task LeaveAsync(Task<LockPlace?> request)
    {
        try
        {
            await LockWithdrawal.ReleaseAsync(_source, request).WaitAsync(LeaveTimeout, Clock).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The release continues in the background.
        }
    }
}
