namespace OrleansStore.Etcd.Watches;

/// <summary>Finds the revision for a progress response that applies to all watches of a stream. Safe for concurrent use.</summary>
/// <remarks>
/// A client resumes every watch after that revision. So each watch must have queued all its events up to it, or they would be lost, and none may have queued a
/// later one, or it would be repeated. A round therefore fixes the revision first, and a watch that passes it waits until the response is queued.
/// </remarks>
internal sealed class ProgressBarrier
{
    private readonly Lock _lock = new();
    private Revision _highest;
    private Round? _round;

    /// <summary>The highest revision that any watch of the stream has reported.</summary>
    public Revision Highest
    {
        get
        {
            lock (_lock)
            {
                return _highest;
            }
        }
    }

    /// <summary>Begins a round. The caller ends it with <see cref="Release"/> before it begins another one or adds a watch.</summary>
    /// <param name="current">The lowest revision that may be reported.</param>
    /// <param name="watches">The ids of the watches; at least one.</param>
    /// <returns>The revision to report, and a task that completes when all watches have reached it or ended.</returns>
    public (Revision Target, Task Reached) Begin(Revision current, IEnumerable<long> watches)
    {
        lock (_lock)
        {
            _highest = current > _highest ? current : _highest;
            _round = new Round(_highest, [.. watches]);
            return (_highest, _round.Reached.Task);
        }
    }

    public void Release()
    {
        lock (_lock)
        {
            _round?.Released.TrySetResult();
            _round = null;
        }
    }

    /// <summary>Reports that a watch has queued all its events before a revision, and waits until it may queue a response of that revision.</summary>
    /// <param name="watch">The id of the watch.</param>
    /// <param name="revision">The revision.</param>
    /// <param name="isComplete">Whether the watch has no more events of that revision either.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async ValueTask PassAsync(long watch, Revision revision, bool isComplete, CancellationToken cancellationToken)
    {
        while (FindWait(watch, revision, isComplete) is { } released)
        {
            await released.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Reports that a watch has ended, so that no round waits for it.</summary>
    public void Leave(long watch)
    {
        lock (_lock)
        {
            _round?.Arrive(watch);
        }
    }

    private Task? FindWait(long watch, Revision revision, bool isComplete)
    {
        lock (_lock)
        {
            if (_round is { } round && (revision > round.Target || (isComplete && revision == round.Target)))
            {
                round.Arrive(watch);
                if (revision > round.Target)
                {
                    return round.Released.Task;
                }
            }

            _highest = revision > _highest ? revision : _highest;
            return null;
        }
    }

    private sealed record Round(Revision Target, HashSet<long> Behind)
    {
        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Arrive(long watch)
        {
            if (Behind.Remove(watch) && Behind.Count == 0)
            {
                Reached.SetResult();
            }
        }
    }
}
