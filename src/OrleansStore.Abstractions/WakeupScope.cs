namespace OrleansStore;

/// <summary>Postpones the wake-ups that this thread requests until the scope ends, so that each consumer finds all the work at once.</summary>
/// <remarks>
/// A consumer that is woken by the first item takes only that one: the log syncs one append, and a link sends one message. Only the wake-up is postponed, so
/// the order and the limits of the queues are unaffected. Code in a scope must not wait for a consumer.
/// </remarks>
internal readonly ref struct WakeupScope
{
    [ThreadStatic]
    private static ThreadState? _state;

    private readonly ThreadState _own;

    private WakeupScope(ThreadState own) => _own = own;

    /// <summary>Begins a scope. If scopes are nested, the outermost one wakes the consumers.</summary>
    public static WakeupScope Begin()
    {
        var state = _state ??= new ThreadState();
        state.Depth++;
        return new WakeupScope(state);
    }

    /// <summary>Wakes a consumer at the end of this thread's scope, or at once if there is none.</summary>
    public static void Wake(IWakeable consumer)
    {
        if (_state is not { Depth: > 0 } state)
        {
            consumer.Wake();
        }
        else if (!state.Consumers.Contains(consumer))
        {
            state.Consumers.Enqueue(consumer);
        }
    }

    public void Dispose()
    {
        if (--_own.Depth == 0)
        {
            while (_own.Consumers.TryDequeue(out var consumer))
            {
                consumer.Wake();
            }
        }
    }

    private sealed class ThreadState
    {
        public Queue<IWakeable> Consumers { get; } = new();

        public int Depth { get; set; }
    }
}
