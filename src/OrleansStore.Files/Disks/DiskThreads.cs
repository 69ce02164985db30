namespace OrleansStore.Files.Disks;

/// <summary>
/// Runs blocking file operations outside the thread pool, on which Raft's timers and turns depend. Threads start on demand and end when they have been idle for
/// a while, so a disk without work has none.
/// </summary>
internal sealed class DiskThreads(string name, int maxThreads) : TaskScheduler
{
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(10);

    // A plain monitor lets a thread sleep at once. The concurrent collections spin first.
    private readonly object _gate = new();
    private readonly Queue<Task> _tasks = new();
    private int _threads;
    private int _idleThreads;

    public override int MaximumConcurrencyLevel => maxThreads;

    protected override void QueueTask(Task task)
    {
        lock (_gate)
        {
            _tasks.Enqueue(task);
            if (_tasks.Count > _idleThreads && _threads < maxThreads)
            {
                // The thread outlives the request that starts it, so it must not capture that request's context.
                new Thread(Run) { Name = name, IsBackground = true }.UnsafeStart();
                _threads++;
            }

            Monitor.Pulse(_gate);
        }
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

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

    private Task? Next()
    {
        lock (_gate)
        {
            for (var isSignaled = true; _tasks.Count == 0; _idleThreads--)
            {
                if (!isSignaled)
                {
                    _threads--;
                    return null;
                }

                _idleThreads++;
                isSignaled = Monitor.Wait(_gate, IdleTimeout);
            }

            return _tasks.Dequeue();
        }
    }
}
