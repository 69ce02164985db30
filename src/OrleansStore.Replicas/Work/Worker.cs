namespace OrleansStore.Service.Work;

/// <summary>Performs one step of a worker. It reports a failure by throwing.</summary>
/// <returns>The pause before the next step, or <see cref="Worker.UntilWoken"/>.</returns>
internal delegate Task<TimeSpan> WorkerStep(CancellationToken stopping);

/// <summary>Runs one step at a time until its group stops. No exception ends it. Safe for concurrent use.</summary>
internal sealed class Worker
{
    /// <summary>The pause of a worker that has nothing left to do.</summary>
    public static readonly TimeSpan UntilWoken = Timeout.InfiniteTimeSpan;

    // Timers accept at most 2^32 milliseconds.
    private static readonly TimeSpan MaxPause = TimeSpan.FromDays(49);

    private readonly Lock _gate = new();
    private readonly WorkGroup _group;
    private readonly WorkRecord _record;
    private readonly Pacing _pacing;
    private readonly WorkerStep _step;
    private readonly ITimer? _timer;
    private TimeSpan _pausedUntil;
    private volatile int _failures;
    private bool _isRunning;
    private bool _isWoken;

    /// <summary>Starts the first pause. Use <see cref="WorkGroup.Start"/> instead.</summary>
    public Worker(WorkGroup group, WorkRecord record, Pacing pacing, WorkerStep step)
    {
        (_group, _record, _pacing, _step) = (group, record, pacing, step);
        if (!pacing.IsOnDemand)
        {
            using var flow = ExecutionContext.SuppressFlow();
            _timer = group.Time.CreateTimer(_ => Wake(), state: null, UntilWoken, Timeout.InfiniteTimeSpan);
        }

        _isRunning = true;
        Pause(pacing.FirstDelay);
        group.Stopping.UnsafeRegister(_ => DisposeTimer(), state: null);
    }

    /// <summary>Whether the last step has failed.</summary>
    public bool HasFailed => _failures > 0;

    /// <summary>Whether no step is running, and the pause after the last one is over.</summary>
    public bool IsRested
    {
        get
        {
            var now = _group.Time.GetElapsedTime(0);
            lock (_gate)
            {
                return !_isRunning && now >= _pausedUntil;
            }
        }
    }

    /// <summary>Starts a step now, or directly after the running one. Several calls during a step cause one further step.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            if (_isRunning)
            {
                _isWoken = true;
                return;
            }

            _isRunning = true;
            SetTimer(UntilWoken);
        }

        _ = _group.ScheduleUnlessStopping(TryStepAsync, _pacing.IsBlocking);
    }

    private async Task<bool> TryStepAsync()
    {
        var pause = TimeSpan.Zero;
        var hasSucceeded = await _record.TryRunAsync(
            async () =>
            {
                _group.Supervisor.BeforeStep?.Invoke(_record.Name);
                pause = await _step(_group.Stopping);
            },
            _group.Stopping);
        _failures = hasSucceeded ? 0 : _failures + 1;
        Pause(hasSucceeded ? pause : _pacing.DelayAfter(_failures));
        return hasSucceeded;
    }

    private void Pause(TimeSpan pause)
    {
        var now = _group.Time.GetElapsedTime(0);
        lock (_gate)
        {
            if (!_isWoken && (pause > TimeSpan.Zero || pause == UntilWoken || _pacing.IsOnDemand))
            {
                // Timers round down to milliseconds, which would start a step before it is due.
                var due = pause < MaxPause ? TimeSpan.FromMilliseconds(Math.Ceiling(pause.TotalMilliseconds)) : MaxPause;
                (_isRunning, _pausedUntil) = (false, now + due);
                SetTimer(due);
                return;
            }

            _isWoken = false;
        }

        _ = _group.ScheduleUnlessStopping(TryStepAsync, _pacing.IsBlocking);
    }

    private void SetTimer(TimeSpan due)
    {
        if (!_group.IsStopping)
        {
            _timer?.Change(due, Timeout.InfiniteTimeSpan);
        }
    }

    private void DisposeTimer()
    {
        lock (_gate)
        {
            _timer?.Dispose();
        }
    }
}
