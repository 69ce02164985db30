using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Service.Work;

/// <summary>Starts the workers and tasks of one part of a silo, and stops them together. Safe for concurrent use.</summary>
/// <param name="supervisor">Receives the results.</param>
/// <param name="time">The clock for pauses.</param>
/// <param name="scheduler">The scheduler for work that does not block.</param>
/// <param name="blocking">The scheduler for work that may block for long, if the group has such work.</param>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and late callers may still read its token.")]
internal sealed class WorkGroup(Supervisor supervisor, TimeProvider time, TaskScheduler scheduler, TaskScheduler? blocking = null)
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Signal _idle = new(time);
    private volatile bool _isStopping;
    private int _running;

    public Supervisor Supervisor => supervisor;

    public TimeProvider Time => time;

    /// <summary>Whether the shutdown has begun. No worker starts a step after that.</summary>
    public bool IsStopping => _isStopping;

    /// <summary>Ends the running work when <see cref="Cancel"/> is called.</summary>
    public CancellationToken Stopping => _stop.Token;

    /// <summary>Starts a worker whose steps choose their pauses.</summary>
    public Worker Start(string name, Pacing pacing, WorkerStep step) => new(this, supervisor.RecordOf(name), pacing, step);

    /// <summary>Starts a worker that pauses for the same time before every step.</summary>
    public Worker Repeat(string name, TimeSpan interval, Func<CancellationToken, Task> step) => Start(name, new Pacing(interval, interval), async stopping =>
    {
        await step(stopping);
        return interval;
    });

    /// <summary>Starts a worker with a synchronous step that does not block.</summary>
    public Worker Repeat(string name, TimeSpan interval, Action step) => Repeat(name, interval, _ =>
    {
        step();
        return Task.CompletedTask;
    });

    /// <summary>Starts a task that runs once and does not block. It also starts during a shutdown, so that it can release what it owns.</summary>
    public void Run(string name, Func<Task> task) => Run(name, task, isBlocking: false);

    /// <summary>Starts a task that runs once and may block for long.</summary>
    public void RunBlocking(string name, Func<Task> task) => Run(name, task, isBlocking: true);

    /// <summary>Makes a call that may block, for a caller that handles its failure. A shutdown waits for the call, or cancels it before it starts.</summary>
    public Task<T> CallBlockingAsync<T>(Func<Task<T>> call) => ScheduleUnlessStopping(call, isBlocking: true);

    /// <summary>Lets the running work finish, but starts no further steps.</summary>
    public void BeginStop() => _isStopping = true;

    /// <summary>Cancels the running work. Callbacks run on the caller's thread, because the thread pool would break the order of a simulation.</summary>
    public void Cancel()
    {
        BeginStop();
        _stop.Cancel();
    }

    /// <summary>Cancels the running work, and waits until all of it has ended.</summary>
    public async Task StopAsync()
    {
        Cancel();
        await _idle.WaitUntilAsync(() => Volatile.Read(ref _running) == 0, CancellationToken.None);
    }

    /// <summary>Schedules work that <see cref="StopAsync"/> waits for. Returns a cancelled task if the shutdown has begun.</summary>
    public Task<T> ScheduleUnlessStopping<T>(Func<Task<T>> work, bool isBlocking)
    {
        // The count comes before the check, so that either the shutdown sees this work, or this work sees the shutdown.
        Interlocked.Increment(ref _running);
        if (_isStopping)
        {
            Leave();
            return Task.FromCanceled<T>(new CancellationToken(canceled: true));
        }

        return Schedule(work, isBlocking);
    }

    private void Run(string name, Func<Task> task, bool isBlocking)
    {
        var record = supervisor.RecordOf(name, isRepeated: false);
        Interlocked.Increment(ref _running);
        _ = Schedule(() => record.TryRunAsync(task, Stopping), isBlocking);
    }

    /// <summary>Schedules work that the caller has counted as running.</summary>
    private Task<T> Schedule<T>(Func<Task<T>> work, bool isBlocking)
    {
        // The work may outlive the request that starts it, and must not carry that request's context into grain calls.
        using var flow = ExecutionContext.SuppressFlow();
        var chosen = isBlocking ? blocking ?? scheduler : scheduler;
        return Task.Factory.StartNew(RunAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, chosen).Unwrap();

        async Task<T> RunAsync()
        {
            try
            {
                return await work();
            }
            finally
            {
                Leave();
            }
        }
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _running) == 0)
        {
            _idle.Set();
        }
    }
}
