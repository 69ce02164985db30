using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Turns;

/// <summary>The one timer of a silo. It runs the ticks on the scheduler of turns, one at a time.</summary>
internal sealed class Ticker(TurnScheduler scheduler, Action tick, WorkRecord record) : IAsyncDisposable
{
    private ITimer? _timer;
    private int _isTicking;

    public void Start(TimeProvider time, TimeSpan interval) => _timer = time.CreateTimer(_ => OnTimer(), null, interval, interval);

    public ValueTask DisposeAsync() => _timer?.DisposeAsync() ?? ValueTask.CompletedTask;

    private void OnTimer()
    {
        // A tick that takes longer than the interval suppresses the next ones, so that no burst follows a pause.
        if (Interlocked.Exchange(ref _isTicking, 1) == 0)
        {
            scheduler.Run(RunTick);
        }
    }

    private void RunTick()
    {
        record.Run(tick);
        Volatile.Write(ref _isTicking, 0);
    }
}
