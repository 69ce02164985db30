namespace OrleansStore.TestKit;

/// <summary>A clock that runs in real time, so that servers make progress, and that skips the time for which a test would otherwise wait.</summary>
internal sealed class SkippingClock : TimeProvider
{
    private readonly Lock _lock = new();
    private readonly HashSet<Timer> _timers = [];
    private long _skippedTicks;
    private long _dateTicks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => System.GetElapsedTime(0).Ticks + Interlocked.Read(ref _skippedTicks);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddTicks(Interlocked.Read(ref _dateTicks));

    /// <summary>Moves the clock forward. The timers that fall due fire on the thread pool, including the timeouts of requests in flight.</summary>
    public void Advance(TimeSpan duration, bool movesDate = true)
    {
        lock (_lock)
        {
            Interlocked.Add(ref _skippedTicks, duration.Ticks);
            Interlocked.Add(ref _dateTicks, movesDate ? duration.Ticks : 0);
            foreach (var timer in _timers)
            {
                timer.Arm();
            }
        }
    }

    /// <summary>Returns the time until each timer fires. Wait for a timer before you skip its time, because one that starts later runs in full.</summary>
    public TimeSpan[] ListTimers()
    {
        lock (_lock)
        {
            return [.. _timers.Select(timer => timer.Left)];
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class Timer : ITimer
    {
        private readonly SkippingClock _clock;
        private readonly Action _callback;
        private readonly ITimer _real;
        private long _dueTicks;
        private TimeSpan _period;
        private bool _isDisposed;

        public Timer(SkippingClock clock, Action callback)
        {
            (_clock, _callback) = (clock, callback);
            _real = System.CreateTimer(_ => Fire(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public TimeSpan Left => TimeSpan.FromTicks(Math.Max(0, _dueTicks - _clock.GetTimestamp()));

        public void Arm() => _real.Change(TimeSpan.FromMilliseconds(Math.Ceiling(Left.TotalMilliseconds)), Timeout.InfiniteTimeSpan);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_clock._lock)
            {
                _clock._timers.Remove(this);
                if (!_isDisposed && dueTime != Timeout.InfiniteTimeSpan)
                {
                    (_dueTicks, _period) = (_clock.GetTimestamp() + dueTime.Ticks, period);
                    Arm();
                    _clock._timers.Add(this);
                }

                return !_isDisposed;
            }
        }

        public void Dispose()
        {
            lock (_clock._lock)
            {
                _isDisposed = true;
                _clock._timers.Remove(this);
                _real.Dispose();
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Fire()
        {
            lock (_clock._lock)
            {
                // The timer may have been changed since the real one was armed.
                if (!_clock._timers.Contains(this))
                {
                    return;
                }

                if (_clock.GetTimestamp() < _dueTicks)
                {
                    Arm();
                    return;
                }

                Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            }

            _callback();
        }
    }
}
