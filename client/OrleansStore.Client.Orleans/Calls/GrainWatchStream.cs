using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>One watch through one router. Neither reading nor disposing waits for a frozen silo.</summary>
internal sealed class GrainWatchStream : IAsyncDisposable
{
    private static readonly TimeSpan DisposeTimeout = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _end;
    private readonly IAsyncEnumerator<RouterAnswer<WatchEvent>> _events;
    private Task<bool> _step = Task.FromResult(true);

    public GrainWatchStream(IStoreRouter router, WatchRequest request, TimeProvider time, CancellationToken cancellationToken)
    {
        _time = time;
        _end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _events = router.WatchAsync(request, _end.Token).GetAsyncEnumerator(_end.Token);
    }

    /// <summary>How long a read waits.</summary>
    public required TimeSpan Timeout { get; set; }

    /// <summary>Whether the router has opened the watch.</summary>
    public bool IsOpen { get; private set; }

    /// <returns>Null at the end.</returns>
    /// <exception cref="TimeoutException">Nothing arrived in time. The stream cannot be read again.</exception>
    public async ValueTask<RouterAnswer<WatchEvent>?> ReadAsync()
    {
        _step = _events.MoveNextAsync().AsTask();
        if (!await _step.WaitAsync(Timeout, _time, _end.Token))
        {
            return null;
        }

        IsOpen |= _events.Current.Result?.Kind == WatchEventKind.Open;
        return _events.Current;
    }

    public async ValueTask DisposeAsync()
    {
        // A failure to close means that the silo is gone, or that it will drop the enumeration after a timeout of its own.
        var wait = _step.IsCompleted ? DisposeTimeout : TimeSpan.Zero;
        var closing = CloseAsync().ContinueWith(static closed => closed.Exception, TaskScheduler.Default);
        Task timed = closing.WaitAsync(wait, _time);
        await timed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    private async Task CloseAsync()
    {
        using var end = _end;
        if (!_step.IsCompleted)
        {
            // An enumerator cannot be disposed during a step.
            await end.CancelAsync();
            await ((Task)_step).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        await _events.DisposeAsync();
    }
}
