namespace OrleansStore.Service.Replicas.Turns;

/// <summary>
/// The buckets that need a turn for one batch of inputs. Several turns share a task, because scheduling a task costs about as much as a short turn.
/// </summary>
/// <remarks>Safe for concurrent use. The caller must make sure that <see cref="Start"/> follows: until then the buckets take no other turn.</remarks>
internal sealed class TurnGroup(TurnScheduler scheduler)
{
    // Turns that run one after the other; more go to other threads.
    private const int MaxTurnsPerTask = 8;

    private readonly Lock _gate = new();
    private List<IThreadPoolWorkItem> _waiting = [];
    private List<IThreadPoolWorkItem> _spare = [];

    /// <summary>Adds a turn that has been reserved. Its bucket cannot be added again until the turn ends.</summary>
    public void Add(IThreadPoolWorkItem turn)
    {
        lock (_gate)
        {
            _waiting.Add(turn);
        }
    }

    /// <summary>Schedules all turns that were added.</summary>
    public void Start()
    {
        lock (_gate)
        {
            if (_waiting.Count == 0)
            {
                return;
            }

            (_waiting, _spare) = (_spare, _waiting);
            for (var first = 0; first < _spare.Count; first += MaxTurnsPerTask)
            {
                var count = Math.Min(MaxTurnsPerTask, _spare.Count - first);
                scheduler.RunTurn(count == 1 ? _spare[first] : new Sequence(_spare.GetRange(first, count)));
            }

            _spare.Clear();
        }
    }

    private sealed class Sequence(List<IThreadPoolWorkItem> turns) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            foreach (var turn in turns)
            {
                turn.Execute();
            }
        }
    }
}
