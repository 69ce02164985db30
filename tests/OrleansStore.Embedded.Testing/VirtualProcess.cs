using System.Diagnostics.Metrics;

namespace OrleansStore.Embedded.Testing;

/// <summary>One process of a <see cref="VirtualWorld"/>: a scheduler that runs one task at a time and a clock; it can be stopped and continued as by SIGSTOP
/// and SIGCONT.</summary>
public sealed class VirtualProcess
{
    // Meters are known to the whole test process: one that is not disposed of keeps everything in memory, and slows down whoever listens to meters.
    private static readonly MeterListener Meters = NoteMeters();

    private readonly HashSet<Meter> _meters = [];
    private readonly VirtualWorld _world;
    private readonly Queue<Task> _held = new();
    private readonly ProcessScheduler _scheduler;
    private readonly Queue<Action> _heldTimers = new();
    private readonly TaskCompletionSource _death = new();

    internal VirtualProcess(VirtualWorld world, uint number, string name, TimeSpan skew)
    {
        _world = world;
        Number = number;
        Name = name;
        _scheduler = new ProcessScheduler(this);
        Skew = skew;
        Time = new ProcessTime(this);
        GC.KeepAlive(Meters);
    }

    /// <summary>For messages.</summary>
    public string Name { get; }

    /// <summary>Whether it stands still, or is dead.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>Whether it was killed.</summary>
    public bool IsDead => Death.IsCompleted;

    /// <summary>Completes when it is killed.</summary>
    public Task Death => _death.Task;

    /// <summary>By how much both its clocks run too fast. Set it before the process runs.</summary>
    public int DriftPerMille { get; set; }

    /// <summary>How often a time service takes the drift out of its wall clock.</summary>
    public TimeSpan WallSyncInterval { get; set; } = TimeSpan.FromSeconds(30);

    internal uint Number { get; }

    /// <summary>Runs the process's tasks.</summary>
    public TaskScheduler Scheduler => _scheduler;

    /// <summary>How far its wall clock is ahead.</summary>
    public TimeSpan Skew { get; set; }

    /// <summary>Its clocks and timers.</summary>
    public TimeProvider Time { get; }

    /// <summary>Starts work in this process.</summary>
    public Task Start(Func<Task> work) => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _scheduler).Unwrap();

    /// <summary>Starts work with a result in this process.</summary>
    public Task<T> Start<T>(Func<Task<T>> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _scheduler).Unwrap();

    /// <summary>Stops the process: its tasks and timers wait, its clock goes on.</summary>
    public void Pause() => IsPaused = true;

    /// <summary>Ends the process: nothing of it ever runs again.</summary>
    public void Kill()
    {
        IsPaused = true;
        _death.TrySetResult();
        _heldTimers.Clear();
        _held.Clear();
        foreach (var meter in _meters)
        {
            meter.Dispose();
        }

        _meters.Clear();
    }

    /// <summary>Continues the process, unless it was killed meanwhile: what waited runs now.</summary>
    public void Resume()
    {
        if (IsDead)
        {
            return;
        }

        IsPaused = false;
        while (_held.TryDequeue(out var task))
        {
            _world.Enqueue(this, task);
        }

        while (_heldTimers.TryDequeue(out var act))
        {
            _world.After(TimeSpan.Zero, act, this);
        }
    }

    /// <summary>Calls an action after a delay by its own clock. The delay is rounded up, so that no timer is early.</summary>
    internal void After(TimeSpan delay, Action act) =>
        _world.After(new TimeSpan(((delay.Ticks * 1000) + 999 + DriftPerMille) / (1000 + DriftPerMille)), act, this);

    internal void Fire(Action act)
    {
        if (!IsPaused)
        {
            act();
        }
        else if (!IsDead)
        {
            _heldTimers.Enqueue(act);
        }
    }

    internal void Execute(Task task)
    {
        if (IsDead)
        {
            return;
        }

        if (IsPaused)
        {
            _held.Enqueue(task);
        }
        else
        {
            _scheduler.Execute(task);
        }
    }

    private static MeterListener NoteMeters()
    {
        var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, _) => (TaskScheduler.Current as ProcessScheduler)?.Process._meters.Add(instrument.Meter),
        };
        listener.Start();
        return listener;
    }

    private sealed class ProcessScheduler(VirtualProcess process) : TaskScheduler
    {
        public VirtualProcess Process => process;

        public override int MaximumConcurrencyLevel => 1;

        public void Execute(Task task) => TryExecuteTask(task);

        protected override void QueueTask(Task task) => process._world.Enqueue(process, task);

        // Inlining would let tasks overtake each other, and run in a process that is paused.
        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

        protected override IEnumerable<Task> GetScheduledTasks() => [];
    }

    private sealed class ProcessTime(VirtualProcess process) : TimeProvider
    {
        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => process._world.NowTicks * (1000 + process.DriftPerMille) / 1000;

        public override DateTimeOffset GetUtcNow() =>
            process._world.UtcNow.AddTicks(process._world.NowTicks % process.WallSyncInterval.Ticks * process.DriftPerMille / 1000) + process.Skew;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = new VirtualTimer(process, callback, state);
            timer.Change(dueTime, period);
            return timer;
        }
    }
}
