namespace OrleansStore.Service.Replicas.Turns;

/// <summary>Runs the turns of all buckets in rounds, with at most one worker for each core. Safe for concurrent use.</summary>
/// <remarks>
/// In a round, a worker runs the turns that were ready when it began, and then wakes the log and the links once for all of them. A worker has no thread of its
/// own. Each round is queued behind the other work of the process, so rounds grow with the load. The workers share one queue, so a long turn delays no other.
/// </remarks>
internal sealed class TurnScheduler(TaskScheduler scheduler) : IThreadPoolWorkItem, IWakeable
{
    /// <summary>The most turns of a round. This bounds how long the effects of its first turn wait.</summary>
    public const int MaxTurnsPerRound = 64;

    // A worker that finds more turns than this starts another one. Starting a worker costs about as much as a short turn.
    private const int TurnsWorthSharing = 16;

    // A simulation has this many workers on every machine.
    private const int MinWorkers = 2;

    private readonly int _maxWorkers = scheduler == TaskScheduler.Default ? Math.Max(MinWorkers, Environment.ProcessorCount) : MinWorkers;
    private readonly Lock _gate = new();
    private readonly Queue<IThreadPoolWorkItem> _ready = new();
    private int _workers;
    private bool _isRoundQueued;

    /// <summary>The number of turns that were scheduled. Ticks and heartbeats run inline, and are not counted.</summary>
    public long TurnCount { get; private set; }

    /// <summary>Adds a turn that has been reserved, and that does not throw. <see cref="Wake"/> must follow.</summary>
    public void Add(IThreadPoolWorkItem turn)
    {
        lock (_gate)
        {
            _ready.Enqueue(turn);
            TurnCount++;
        }
    }

    /// <summary>Queues a round if turns are ready, unless one is queued already or all workers are busy.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            // Invariant: no turn is left behind, because every worker calls this method after its round.
            if (_isRoundQueued || _workers == _maxWorkers || _ready.Count == 0)
            {
                return;
            }

            _isRoundQueued = true;
            _workers++;
        }

        if (scheduler == TaskScheduler.Default)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
        else
        {
            Run(RunRound);
        }
    }

    /// <summary>Queues a short action among the rounds. A shutdown does not wait for it.</summary>
    public void Run(Action action) => Task.Factory.StartNew(action, CancellationToken.None, TaskCreationOptions.DenyChildAttach, scheduler);

    void IThreadPoolWorkItem.Execute() => RunRound();

    private void RunRound()
    {
        int turns;
        lock (_gate)
        {
            _isRoundQueued = false;
            turns = Math.Min(_ready.Count, MaxTurnsPerRound);
        }

        if (turns > TurnsWorthSharing)
        {
            Wake();
        }

        using (WakeupScope.Begin())
        {
            for (; turns > 0 && TakeTurn() is { } turn; turns--)
            {
                turn.Execute();
            }
        }

        lock (_gate)
        {
            _workers--;
        }

        Wake();
    }

    private IThreadPoolWorkItem? TakeTurn()
    {
        lock (_gate)
        {
            return _ready.TryDequeue(out var turn) ? turn : null;
        }
    }
}
