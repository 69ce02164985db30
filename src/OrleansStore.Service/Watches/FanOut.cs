namespace OrleansStore.Service.Watches;

/// <summary>Wakes the many watches of one change a few at a time, behind the other work of the process. Safe for concurrent use.</summary>
/// <remarks>
/// If hundreds of watches were woken at once, the next write would queue behind them all. This way it passes them, and each watch then sends several events
/// for one wake-up. No timer is involved, so an idle process adds no delay.
/// </remarks>
internal sealed class FanOut
{
    /// <summary>The number of watches that are woken together.</summary>
    public const int Step = 16;

    private readonly Lock _gate = new();
    private readonly Queue<Watch> _waiting = new();
    private bool _isRunning;

    public void Add(Watch watch)
    {
        lock (_gate)
        {
            _waiting.Enqueue(watch);
            if (_isRunning)
            {
                return;
            }

            _isRunning = true;
        }

        // The task does not fault, and ends when the queue is empty.
        _ = RunAsync();
    }

    private async Task RunAsync()
    {
        for (var woken = 0; ; woken++)
        {
            if (woken % Step == 0)
            {
                await Task.Yield();
            }

            if (TakeNext() is not { } watch)
            {
                return;
            }

            watch.WakeFromFanOut();
        }
    }

    private Watch? TakeNext()
    {
        lock (_gate)
        {
            _isRunning = _waiting.TryDequeue(out var next);
            return next;
        }
    }
}
