using OrleansStore.Service.Engine;

namespace OrleansStore.Service.Routing.Calls;

/// <summary>The deadline of one request. Safe for concurrent use.</summary>
/// <remarks>Most requests need no timer, because the engine ends their only attempt long before the deadline. The timer starts at first use.</remarks>
internal sealed class RequestClock : IDisposable
{
    private readonly IBucketClient _client;
    private readonly TimeProvider _time;
    private readonly MonotonicTime _deadline;
    private readonly CancellationToken _caller;
    private DeadlineTimer? _timer;

    /// <summary>Starts the clock.</summary>
    /// <param name="client">The engine, whose clock the deadline refers to.</param>
    /// <param name="timeout">The time from now to the deadline.</param>
    /// <param name="answerMargin">As <see cref="RouterOptions.AnswerMargin"/>.</param>
    /// <param name="time">Provides the deadline timer.</param>
    /// <param name="caller">The caller's token.</param>
    public RequestClock(IBucketClient client, TimeSpan timeout, TimeSpan answerMargin, TimeProvider time, CancellationToken caller)
    {
        (_client, _time, _caller) = (client, time, caller);
        Started = client.Now;
        _deadline = Started + timeout;
        LastAttempt = Started + (timeout - (answerMargin < timeout / 5 ? answerMargin : timeout / 5));
    }

    public MonotonicTime Started { get; }

    /// <summary>The deadline for replicas, after which no attempt is sent. The remaining time allows their refusal to arrive.</summary>
    public MonotonicTime LastAttempt { get; }

    /// <summary>A token that is cancelled at the deadline, by the caller, or by <see cref="End"/>.</summary>
    public CancellationToken Token => GetTimer().Token;

    /// <summary>Whether <see cref="Token"/> is in use and has been cancelled.</summary>
    public bool HasEnded => _timer is { Token.IsCancellationRequested: true };

    /// <summary>Returns the token for an attempt. It is just the caller's if the engine ends the attempt before the deadline of the request.</summary>
    public CancellationToken TokenFor(MonotonicTime attemptDeadline) =>
        _timer is null && _client.MaxCallOverrun is { } overrun && attemptDeadline + overrun < _deadline ? _caller : Token;

    /// <summary>Starts the timer now, so that <see cref="End"/> cancels every attempt.</summary>
    public void StartTimer() => GetTimer();

    /// <summary>Cancels the request now. Attempts that were sent before the timer started continue.</summary>
    public void End() => GetTimer().Cancel();

    /// <summary>Throws if the caller has cancelled.</summary>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public void ThrowIfCallerCancelled() => _caller.ThrowIfCancellationRequested();

    /// <inheritdoc/>
    public void Dispose() => _timer?.Dispose();

    private DeadlineTimer GetTimer()
    {
        if (_timer is { } running)
        {
            return running;
        }

        var left = _deadline - _client.Now;
        var created = new DeadlineTimer(left > TimeSpan.Zero ? left : TimeSpan.Zero, _time, _caller);
        if (Interlocked.CompareExchange(ref _timer, created, null) is { } other)
        {
            created.Dispose();
            return other;
        }

        return created;
    }

    private sealed class DeadlineTimer : IDisposable
    {
        private readonly CancellationTokenSource _source;
        private readonly CancellationTokenRegistration _registration;

        public DeadlineTimer(TimeSpan delay, TimeProvider time, CancellationToken caller)
        {
            _source = new CancellationTokenSource(delay, time);
            _registration = caller.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), _source);
        }

        public CancellationToken Token => _source.Token;

        public void Cancel() => _source.Cancel();

        public void Dispose()
        {
            _registration.Dispose();
            _source.Dispose();
        }
    }
}
