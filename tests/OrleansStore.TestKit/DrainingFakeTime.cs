using Microsoft.Extensions.Time.Testing;

namespace OrleansStore.TestKit;

/// <summary>A fake clock whose timers, like real ones, run no callback once their asynchronous disposal has completed.</summary>
/// <remarks>Use it for a server on other threads, which may end a request while the test advances the clock.</remarks>
public sealed class DrainingFakeTime : FakeTimeProvider
{
    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new DrainingTimer(callback);
        timer.Inner = base.CreateTimer(timer.Fire, state, dueTime, period);
        return timer;
    }

    private sealed class DrainingTimer(TimerCallback callback) : ITimer
    {
        private readonly Lock _running = new();
        private bool _isDisposed;

        public ITimer? Inner { get; set; }

        public void Fire(object? state)
        {
            lock (_running)
            {
                if (!_isDisposed)
                {
                    callback(state);
                }
            }
        }

        public bool Change(TimeSpan dueTime, TimeSpan period) => Inner!.Change(dueTime, period);

        public void Dispose() => Inner!.Dispose();

        public ValueTask DisposeAsync()
        {
            lock (_running)
            {
                _isDisposed = true;
            }

            return Inner!.DisposeAsync();
        }
    }
}
