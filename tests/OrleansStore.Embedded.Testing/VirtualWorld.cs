namespace OrleansStore.Embedded.Testing;

/// <summary>Runs any number of processes on the calling thread in virtual time. The same program and seed give the same run.</summary>
/// <remarks>Nothing happens but inside <see cref="RunFor"/> and <see cref="RunUntil"/>: they run what is ready, in the order in which it became ready, and
/// where nothing is, they turn
/// the clock to the next timer. Not safe for concurrent use.</remarks>
public sealed class VirtualWorld : IDisposable
{
    /// <summary>The most tasks that run without the clock moving: more is a loop without end.</summary>
    public const int MaxTasksPerInstant = 1_000_000;

    private static readonly DateTimeOffset Origin = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly Queue<(VirtualProcess Process, Task Task)> _ready = new();
    private readonly PriorityQueue<(VirtualProcess Owner, Action Act), (long DueTicks, long Order)> _timers = new();
    private long _order;
    private readonly List<VirtualProcess> _processes = [];
    private int _tasksThisInstant;
    private int _thread;
    private volatile string? _stranger;

    /// <summary>Creates a world at time zero.</summary>
    public VirtualWorld(ulong seed = 1) => (Random, Outside) = (new SplitMix64(seed), new VirtualProcess(this, 0, "outside", TimeSpan.Zero));

    /// <summary>The time since the start, in ticks.</summary>
    public long NowTicks { get; private set; }

    /// <summary>The time since the start.</summary>
    public TimeSpan Time => new(NowTicks);

    /// <summary>The time that a correct wall clock shows.</summary>
    public DateTimeOffset UtcNow => Origin + Time;

    /// <summary>The source of all choices.</summary>
    public SplitMix64 Random { get; }

    /// <summary>The process of whatever is nobody's: networks, for example. Do not pause it.</summary>
    public VirtualProcess Outside { get; }

    /// <summary>A hash over which process ran at which time, task by task, and over all that was observed: equal for equal runs.</summary>
    public ulong EventHash { get; private set; }

    /// <summary>Adds a process.</summary>
    /// <param name="name">For messages.</param>
    /// <param name="skew">How far its wall clock is ahead.</param>
    public VirtualProcess CreateProcess(string name, TimeSpan skew = default)
    {
        var process = new VirtualProcess(this, (uint)_processes.Count + 1, name, skew);
        _processes.Add(process);
        return process;
    }

    /// <summary>Ends all processes.</summary>
    public void Dispose() => _processes.ForEach(process => process.Kill());

    /// <summary>Runs for a span of virtual time.</summary>
    public void RunFor(TimeSpan span)
    {
        var end = NowTicks + span.Ticks;
        Run(() => false, end);
        NowTicks = end;
    }

    /// <summary>Runs until a condition holds.</summary>
    /// <param name="condition">Looked at after every task and timer.</param>
    /// <param name="limit">The most virtual time this may take.</param>
    /// <exception cref="TimeoutException">It did not come to hold in time.</exception>
    public void RunUntil(Func<bool> condition, TimeSpan limit)
    {
        if (!Run(condition, NowTicks + limit.Ticks))
        {
            throw new TimeoutException($"The condition does not hold after {limit} of virtual time.");
        }
    }

    /// <summary>Runs until a condition holds or the limit has passed, and returns whether it holds. It is checked every 50 ms, so it may be costly.</summary>
    public bool Poll(Func<bool> condition, TimeSpan limit)
    {
        for (var end = Time + limit; !condition(); RunFor(PollInterval))
        {
            if (Time >= end)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Runs until a task has ended, and returns its result or throws its exception.</summary>
    /// <exception cref="TimeoutException">It did not end in time.</exception>
    public T Await<T>(Task<T> task, TimeSpan limit)
    {
        RunUntil(() => task.IsCompleted, limit);
        return task.GetAwaiter().GetResult();
    }

    /// <summary>Calls an action after a delay. The call waits while its owner is paused, and is dropped if the owner is dead.</summary>
    public void After(TimeSpan delay, Action act, VirtualProcess? owner = null)
    {
        CheckThread();
        _timers.Enqueue((owner ?? Outside, act), (NowTicks + Math.Max(0, delay.Ticks), ++_order));
    }

    /// <summary>Calls an action at the end of each period.</summary>
    public void Recur(TimeSpan period, Action act) => After(period, () =>
    {
        act();
        Recur(period, act);
    });

    /// <summary>Returns a task that ends after a delay, as <see cref="After"/> describes.</summary>
    public Task Delay(TimeSpan delay, VirtualProcess? owner = null)
    {
        // With asynchronous continuations, combinators such as Task.WhenAny would continue on the thread pool.
        var completion = new TaskCompletionSource();
        After(delay, completion.SetResult, owner);
        return completion.Task;
    }

    /// <summary>Draws a duration below a number of milliseconds.</summary>
    public TimeSpan Milliseconds(int below) => TimeSpan.FromMicroseconds(Random.Next(Math.Max(1, below * 1000)));

    /// <summary>Includes values in <see cref="EventHash"/>.</summary>
    public void Observe(params ReadOnlySpan<ulong> values)
    {
        foreach (var value in values)
        {
            EventHash = unchecked((EventHash ^ value) * 0x100000001B3);
        }
    }

    internal void Enqueue(VirtualProcess process, Task task)
    {
        // The finalizer of a timer that a dead process has left behind queues a task from another thread.
        if (!process.IsDead)
        {
            CheckThread();
            _ready.Enqueue((process, task));
        }
    }

    private void CheckThread()
    {
        if (_thread != 0 && _thread != Environment.CurrentManagedThreadId)
        {
            // Not thrown here: this thread's owner would end the whole test run, or swallow it.
            _stranger = $"A task was made ready, or a timer set, by a thread outside the world, so the run depends on the machine: {Environment.StackTrace}";
        }
    }

    private bool Run(Func<bool> condition, long endTicks)
    {
        // A synchronization context of the caller's, such as a test runner's, would draw continuations away from the schedulers.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        _thread = Environment.CurrentManagedThreadId;
        try
        {
            // So would the scheduler of a caller's task, from code that leaves its own one behind: what timers set off goes on right here only where there is
            // none.
            var run = new Task<bool>(() => RunHere(condition, endTicks));
            run.RunSynchronously(TaskScheduler.Default);
            return run.GetAwaiter().GetResult();
        }
        finally
        {
            _thread = 0;
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    private bool RunHere(Func<bool> condition, long endTicks)
    {
        while (!condition())
        {
            if (_stranger is { } stranger)
            {
                throw new InvalidOperationException(stranger);
            }

            if (_ready.TryDequeue(out var next))
            {
                Observe(next.Process.Number);
                Observe((ulong)NowTicks);
                if (++_tasksThisInstant > MaxTasksPerInstant)
                {
                    throw new InvalidOperationException($"More than {MaxTasksPerInstant} tasks ran at one instant, the last one in {next.Process.Name}.");
                }

                next.Process.Execute(next.Task);
            }
            else if (_timers.TryPeek(out var timer, out var due) && due.DueTicks <= endTicks)
            {
                _timers.Dequeue();
                _tasksThisInstant = due.DueTicks > NowTicks ? 0 : _tasksThisInstant;
                NowTicks = Math.Max(NowTicks, due.DueTicks);
                timer.Owner.Fire(timer.Act);
            }
            else
            {
                return false;
            }
        }

        return true;
    }
}
