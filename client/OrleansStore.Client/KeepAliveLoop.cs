using System.Diagnostics.CodeAnalysis;
using OrleansStore.Client.Credentials;

namespace OrleansStore.Client;

/// <summary>Sends keep-alives for a lock or a lease in the background.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Its owner disposes of it after the last use.")]
internal sealed class KeepAliveLoop
{
    // The number of keep-alives per time to live, and the fraction of it that is relied on, which allows for clock drift.
    private const int RenewalsPerTimeToLive = 3;
    private const double TrustedShare = 0.98;

    // A keep-alive may be sent early by up to a tenth of the interval, so that it can be batched with others.
    private const int SlotsPerRenewal = 10;

    /// <summary>A longer time to live is treated as this long, because timers cannot wait for more than 49 days.</summary>
    internal static readonly TimeSpan MaxCountedTime = TimeSpan.FromDays(30);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly TimeProvider _clock;
    private readonly TimeSpan _timeToLive;
    private readonly Func<TimeSpan, CancellationToken, ValueTask<bool>> _keep;
    private readonly Func<Task>? _afterLoss;
    private readonly CancellationTokenSource _lost;
    private readonly CancellationTokenSource _stopping = new();
    private Task _keeping = Task.CompletedTask;
    private long _confirmedAt;
    private int _isEnded;

    /// <param name="clock">The clock by which time is counted.</param>
    /// <param name="timeToLive">How long the lock or lease outlives a keep-alive.</param>
    /// <param name="sentAt">The send time of the request that last confirmed the lock or lease.</param>
    /// <param name="keep">Sends a keep-alive with a timeout. It returns false if the lock or lease has already ended.</param>
    /// <param name="afterLoss">Runs once after the lock or lease is lost; may be null.</param>
    public KeepAliveLoop(
        TimeProvider clock,
        TimeSpan timeToLive,
        long sentAt,
        Func<TimeSpan, CancellationToken, ValueTask<bool>> keep,
        Func<Task>? afterLoss = null)
    {
        (_clock, _timeToLive, _keep, _afterLoss) = (clock, timeToLive < MaxCountedTime ? timeToLive : MaxCountedTime, keep, afterLoss);
        _confirmedAt = sentAt;
        _lost = new CancellationTokenSource(Left(sentAt), clock);
    }

    /// <summary>Cancelled as soon as the lock or lease may have ended.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>The time until the last confirmed keep-alive runs out. An earlier loss is reported only by <see cref="Lost"/>.</summary>
    public TimeSpan TimeLeft => Left(Volatile.Read(ref _confirmedAt));

    /// <summary>The refusal of the credential or right that ended the keep-alives, or null. It is set before <see cref="Lost"/> is cancelled.</summary>
    public StoreException? Refusal { get; private set; }

    /// <summary>Starts the loop. Call it after the owner is fully constructed.</summary>
    public void Start(long sentAt) => _keeping = KeepAsync(sentAt);

    /// <summary>Signals that the lock or lease was lost or released.</summary>
    public Task LoseAsync() => _lost.CancelAsync();

    /// <summary>Whether <see cref="EndAsync"/> was called.</summary>
    public bool IsEnded => Volatile.Read(ref _isEnded) != 0;

    /// <summary>Stops the keep-alives, cancels <see cref="Lost"/>, and releases the lock or lease in the store.</summary>
    /// <returns>The result of <paramref name="release"/>; false, without calling it, if this is not the first call.</returns>
    public async ValueTask<bool> EndAsync(Func<ValueTask<bool>> release)
    {
        if (Interlocked.Exchange(ref _isEnded, 1) != 0)
        {
            return false;
        }

        // No keep-alive may follow the release: the lock or lease would stay alive without an owner.
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _keeping.ConfigureAwait(false);

        // Cancel the token before the request, because the next holder may have the lock before the response arrives.
        var cancelled = LoseAsync();
        try
        {
            return await release().ConfigureAwait(false);
        }
        finally
        {
            await cancelled.ConfigureAwait(false);
        }
    }

    /// <summary>Waits for the owner's call of <see cref="EndAsync"/>, and frees the resources of the loop.</summary>
    public async ValueTask DisposeAfterAsync(ValueTask<bool> ending)
    {
        try
        {
            await ending.ConfigureAwait(false);
        }
        catch (StoreException)
        {
            // Disposing does not throw, as documented. The lock or lease expires after its time to live.
        }

        _stopping.Dispose();
    }

    private TimeSpan Left(long sentAt)
    {
        var left = (_timeToLive * TrustedShare) - _clock.GetElapsedTime(sentAt);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    /// <summary>Returns the delay until the next keep-alive. Due times in a process are aligned to common slots, so that one request can carry many.</summary>
    private TimeSpan PauseAfter(long sentAt)
    {
        var interval = (long)(_timeToLive.TotalSeconds / RenewalsPerTimeToLive * _clock.TimestampFrequency);
        var due = sentAt + interval;
        return _clock.GetElapsedTime(_clock.GetTimestamp(), due - (due % Math.Max(1, interval / SlotsPerRenewal)));
    }

    private async Task KeepAsync(long sentAt)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token, _lost.Token);
        try
        {
            for (var pause = PauseAfter(sentAt); ; pause = await KeepOnceAsync(end.Token).ConfigureAwait(false))
            {
                await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, _clock, end.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // Released or lost. A lost lock or lease gets no more keep-alives, because a new leader of its bucket could accept them. It would then stay alive
            // without an owner and block other callers.
        }

        if (!_stopping.IsCancellationRequested && _afterLoss is not null)
        {
            await _afterLoss().ConfigureAwait(false);
        }
    }

    /// <returns>How long to wait before the next keep-alive.</returns>
    private async ValueTask<TimeSpan> KeepOnceAsync(CancellationToken cancellationToken)
    {
        var sentAt = _clock.GetTimestamp();
        try
        {
            var timeout = _timeToLive < CallOptions.MaxTimeout ? _timeToLive : CallOptions.MaxTimeout;
            if (!await _keep(timeout, cancellationToken).ConfigureAwait(false))
            {
                // Cancel asynchronously: a callback may dispose of the owner at once, and disposing waits for this task.
                _lost.CancelAfter(TimeSpan.Zero);
            }
            else if (Left(sentAt) is { Ticks: > 0 } left)
            {
                Volatile.Write(ref _confirmedAt, sentAt);
                _lost.CancelAfter(left);
            }

            return PauseAfter(sentAt);
        }
        catch (StoreException refusal) when (AccessRefusal.Is(refusal))
        {
            // The transport has already tried a new token, so no later keep-alive would succeed.
            Refusal = refusal;
            _lost.CancelAfter(TimeSpan.Zero);
            return _timeToLive;
        }
        catch (StoreException)
        {
            // Retry soon. If the failures continue, the timer signals the loss when the time to live runs out.
            return RetryPause;
        }
    }
}
