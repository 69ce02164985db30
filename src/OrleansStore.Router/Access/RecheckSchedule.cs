namespace OrleansStore.Service.Access;

/// <summary>Has running watches and lock waits check their rights again: soon after a change, and periodically, because tokens and the table age.</summary>
/// <remarks>It uses no timer in mode <see cref="AccessMode.Off"/>, or while nothing runs. Safe for concurrent use.</remarks>
/// <param name="time">Provides the timer.</param>
/// <param name="scheduler">Runs the checks; null to run them in the callback of the timer.</param>
/// <param name="isActive">Whether the mode checks rights.</param>
internal sealed class RecheckSchedule(TimeProvider time, TaskScheduler? scheduler, Func<bool> isActive) : IDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly LinkedList<Action> _checks = [];
    private ITimer? _timer;
    private bool _isArmed;
    private bool _isDisposed;

    /// <summary>Adds a check, which must neither wait nor throw. Pass the result to <see cref="Remove"/>.</summary>
    public LinkedListNode<Action> Add(Action check)
    {
        lock (_lock)
        {
            var node = _checks.AddLast(check);
            if (!_isArmed)
            {
                Arm(Interval);
            }

            return node;
        }
    }

    public void Remove(LinkedListNode<Action> check)
    {
        lock (_lock)
        {
            _checks.Remove(check);
        }
    }

    /// <summary>Runs all checks on the timer, so that the caller may hold locks.</summary>
    public void RunSoon()
    {
        lock (_lock)
        {
            Arm(TimeSpan.Zero);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer?.Dispose();
        }
    }

    private void Arm(TimeSpan due)
    {
        _isArmed = !_isDisposed && _checks.Count > 0 && isActive();
        if (!_isArmed)
        {
            return;
        }

        if (_timer is null)
        {
            // The timer serves all callers, so it must not keep the ambient state of the first.
            using var suppressed = ExecutionContext.SuppressFlow();
            _timer = time.CreateTimer(_ => Start(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        _timer.Change(due, Timeout.InfiniteTimeSpan);
    }

    private void Start()
    {
        if (scheduler is null)
        {
            Run();
        }
        else
        {
            _ = Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.None, scheduler);
        }
    }

    private void Run()
    {
        Action[] checks;
        lock (_lock)
        {
            checks = [.. _checks];
            Arm(Interval);
        }

        foreach (var check in checks)
        {
            check();
        }
    }
}
