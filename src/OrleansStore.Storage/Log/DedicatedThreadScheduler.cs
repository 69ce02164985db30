namespace OrleansStore.Storage.Log;

/// <summary>
/// Runs tasks on dedicated threads. The log uses one thread, so that its blocking writes and syncs do not hold up the thread pool. Long computations and reads,
/// such as loading buckets, use several threads, so that they do not delay heartbeats.
/// </summary>
public sealed class DedicatedThreadScheduler : TaskScheduler, IDisposable
{
    // A plain monitor lets the thread sleep immediately. The concurrent collections spin first, which takes CPU time from other processes.
    private readonly object _gate = new();
    private readonly Queue<Task> _tasks = new();
    private readonly Thread[] _threads;
    private bool _isEnding;

    /// <summary>Starts the threads.</summary>
    /// <param name="name">The thread name shown in debuggers and dumps.</param>
    /// <param name="threads">The number of threads. With one thread, tasks run sequentially.</param>
    public DedicatedThreadScheduler(string name, int threads = 1)
    {
        _threads = [.. Enumerable.Range(0, threads).Select(_ => new Thread(Run) { Name = name, IsBackground = true })];
        foreach (var thread in _threads)
        {
            thread.Start();
        }
    }

    /// <inheritdoc/>
    public override int MaximumConcurrencyLevel => _threads.Length;

    /// <summary>Postpones the wake-ups of a log on these threads while the process is busy; null to wake it at once.</summary>
    internal LateWakeups? Wakeups { get; init; }

    /// <summary>Runs the queued tasks, then stops the threads. Dispose the scheduler's users first.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isEnding = true;
            Monitor.PulseAll(_gate);
        }

        foreach (var thread in _threads)
        {
            if (thread != Thread.CurrentThread)
            {
                thread.Join();
            }
        }
    }

    /// <inheritdoc/>
    protected override void QueueTask(Task task)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isEnding, this);
            _tasks.Enqueue(task);
            Monitor.Pulse(_gate);
        }
    }

    /// <inheritdoc/>
    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
        _threads.Contains(Thread.CurrentThread) && !taskWasPreviouslyQueued && TryExecuteTask(task);

    /// <inheritdoc/>
    protected override IEnumerable<Task> GetScheduledTasks()
    {
        lock (_gate)
        {
            return _tasks.ToArray();
        }
    }

    private void Run()
    {
        while (Next() is { } task)
        {
            TryExecuteTask(task);
        }
    }

    /// <summary>Waits for the next task.</summary>
    /// <returns>Null once the scheduler is disposed and the queue is empty.</returns>
    private Task? Next()
    {
        lock (_gate)
        {
            while (_tasks.Count == 0 && !_isEnding)
            {
                Monitor.Wait(_gate);
            }

            return _tasks.TryDequeue(out var next) ? next : null;
        }
    }
}
