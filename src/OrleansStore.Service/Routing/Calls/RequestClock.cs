namespace OrleansStore.Service.Routing.Calls;

/// <summary>The deadline of one request. <see cref="Token"/> is cancelled at the deadline, or when the caller cancels.</summary>
internal sealed class RequestClock : IDisposable
{
    private readonly CancellationTokenSource _end;
    private readonly CancellationTokenRegistration _registration;
    private readonly CancellationToken _caller;

    /// <summary>Starts the clock.</summary>
    /// <param name="now">The engine's clock.</param>
    /// <param name="timeout">From now to the deadline.</param>
    /// <param name="answerMargin">As <see cref="RouterOptions.AnswerMargin"/>.</param>
    /// <param name="time">Provides the deadline timer.</param>
    /// <param name="caller">The caller's token.</param>
    public RequestClock(MonotonicTime now, TimeSpan timeout, TimeSpan answerMargin, TimeProvider time, CancellationToken caller)
    {
        var margin = answerMargin < timeout / 5 ? answerMargin : timeout / 5;
        Started = now;
        LastAttempt = now + (timeout - margin);
        _caller = caller;
        _end = new CancellationTokenSource(timeout, time);
        _registration = caller.UnsafeRegister(static end => ((CancellationTokenSource)end!).Cancel(), _end);
    }

    public MonotonicTime Started { get; }

    /// <summary>The deadline for replicas, after which no attempt is sent. The remaining time allows their refusal to arrive.</summary>
    public MonotonicTime LastAttempt { get; }

    /// <summary>Ends all waiting.</summary>
    public CancellationToken Token => _end.Token;

    /// <summary>Cancels the request now.</summary>
    public void End() => _end.Cancel();

    /// <summary>Throws if the caller has cancelled.</summary>
    /// <exception cref="OperationCanceledException">The caller gave up.</exception>
    public void ThrowIfCallerCancelled() => _caller.ThrowIfCancellationRequested();

    /// <inheritdoc/>
    public void Dispose()
    {
        _registration.Dispose();
        _end.Dispose();
    }
}
