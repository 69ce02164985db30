using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Client;

/// <summary>Sends keep-alives in the background for something that ends without them: a lock, or a lease.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Its owner disposes of it after the last use.")]
internal sealed class KeepAliveLoop
{
    // Of the time to live: how often keep-alives are sent, and what is left of it for clocks that do not run alike.
    private const int SignsPerLife = 3;
    private const double Trust = 0.98;

    // Of the time between two keep-alives: by how much one may come earlier, to fall due with others.
    private const int SlotsPerSign = 10;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly TimeProvider _clock;
    private readonly TimeSpan _timeToLive;
    private readonly Func<TimeSpan, CancellationToken, ValueTask<bool>> _keep;
    private readonly Func<Task>? _afterLoss;
    private readonly CancellationTokenSource _lost;
    private readonly CancellationTokenSource _stopping = new();
    private Task _keeping = Task.CompletedTask;
    private long _confirmedAt;

    /// <param name="clock">The clock by which time is counted.</param>
    /// <param name="timeToLive">How long what is kept outlives a keep-alive.</param>
    /// <param name="sentAt">When the request was sent whose answer says that it lives.</param>
    /// <param name="keep">Gives a keep-alive, within a time; false says that it came too late.</param>
    /// <param name="afterLoss">What is done once after it was lost; null for nothing.</param>
    public KeepAliveLoop(TimeProvider clock, TimeSpan timeToLive, long sentAt, Func<TimeSpan, CancellationToken, ValueTask<bool>> keep, Func<Task>? afterLoss = null)
    {
        (_clock, _timeToLive, _keep, _afterLoss) = (clock, timeToLive, keep, afterLoss);
        _confirmedAt = sentAt;
        _lost = new CancellationTokenSource(Left(sentAt), clock);
    }

    /// <summary>Cancelled once what is kept may no longer live.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>The time until the last confirmed keep-alive runs out. An earlier loss is reported only by <see cref="Lost"/>.</summary>
    public TimeSpan TimeLeft => Left(Volatile.Read(ref _confirmedAt));

    /// <summary>Begins, when the owner is complete.</summary>
    public void Start(long sentAt) => _keeping = KeepAsync(sentAt);

    /// <summary>Says that it is lost, or given back.</summary>
    public Task LoseAsync() => _lost.CancelAsync();

    /// <summary>Ends the keep-alives: when this has ended none is under way.</summary>
    public async ValueTask StopAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _keeping.ConfigureAwait(false);
    }

    public void Dispose() => _stopping.Dispose();

    private TimeSpan Left(long sentAt)
    {
        var left = (_timeToLive * Trust) - _clock.GetElapsedTime(sentAt);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    /// <summary>How long to wait for the next keep-alive. Those of one process fall into common slots, so that one request can carry many of them.</summary>
    private TimeSpan PauseAfter(long sentAt)
    {
        var interval = (long)(_timeToLive.TotalSeconds / SignsPerLife * _clock.TimestampFrequency);
        var due = sentAt + interval;
        return _clock.GetElapsedTime(_clock.GetTimestamp(), due - (due % Math.Max(1, interval / SlotsPerSign)));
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
            // Given back or lost. What was lost gets no more keep-alives: a new leader of its bucket could take them, and it would belong to nobody and be free for nobody.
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
                // Not from here: who hears of it may dispose of the owner at once, and that waits for this task.
                _lost.CancelAfter(TimeSpan.Zero);
            }
            else if (Left(sentAt) is { Ticks: > 0 } left)
            {
                Volatile.Write(ref _confirmedAt, sentAt);
                _lost.CancelAfter(left);
            }

            return PauseAfter(sentAt);
        }
        catch (StoreException)
        {
            // It may work in a moment; all is lost when the time is over, whoever is at fault.
            return RetryPause;
        }
    }
}
