namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Limits the concurrent moves of all keepers in a process, and admits the most urgent one first. Safe for concurrent use.</summary>
internal sealed class MoveSlots(int count)
{
    private readonly Lock _gate = new();
    private readonly PriorityQueue<TaskCompletionSource, (int Priority, long Order)> _waiting = new();
    private int _free = count;
    private long _order;

    /// <summary>Takes a slot. Unless this throws, the caller calls <see cref="Exit"/>.</summary>
    public async ValueTask EnterAsync(int priority, CancellationToken cancellationToken)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_free > 0)
            {
                _free--;
                return;
            }

            _waiting.Enqueue(turn, (priority, _order++));
        }

        using var registration = cancellationToken.Register(() => turn.TrySetCanceled(cancellationToken));
        await turn.Task;
    }

    public void Exit()
    {
        lock (_gate)
        {
            while (_waiting.TryDequeue(out var turn, out _))
            {
                if (turn.TrySetResult())
                {
                    return;
                }
            }

            _free++;
        }
    }
}
