using OrleansStore.Files.Keeping.Plans;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>The queue that a block is in.</summary>
internal enum QueueStage
{
    /// <summary>A change of its record has shown that it needs a move.</summary>
    Changed,

    /// <summary>A search has found it.</summary>
    Found,

    Moving,

    Failed,
}

/// <summary>A block in a queue, and the time at which it entered.</summary>
internal sealed record QueuedBlock(StoreKey Key, CopySet Copies, QueueStage Stage, MonotonicTime Since);

/// <summary>The blocks of one bucket whose moves are equally urgent. It counts all, and queues some. The lock of its index guards it.</summary>
/// <param name="priority">The priority of the moves.</param>
/// <param name="wait">How long a changed block is left to its writer.</param>
/// <param name="pause">The pause after a failed move, and between two passes of the search.</param>
internal sealed class MoveBacklog(int priority, TimeSpan wait, TimeSpan pause)
{
    // Each stage has its own limit, so blocks that wait or keep failing cannot crowd out the others.
    private readonly LinkedList<QueuedBlock>[] _queues = [new(), new(), new(), new()];

    public int Priority => priority;

    public TimeSpan Wait => wait;

    public TimeSpan Pause => pause;

    public long Blocks { get; set; }

    public bool HasUnqueuedBlocks => Blocks > _queues.Sum(static queue => queue.Count);

    /// <summary>The key at which the search for the unqueued blocks continues; empty for the start of the bucket.</summary>
    public ReadOnlyMemory<byte> SearchStart { get; set; }

    public MonotonicTime SearchDue { get; set; }

    public LinkedList<QueuedBlock> this[QueueStage stage] => _queues[(int)stage];

    public QueuedBlock? FindDue(MonotonicTime now)
    {
        var (changed, found) = (FindDue(QueueStage.Changed, wait, now), this[QueueStage.Found].First?.Value);
        return changed is not null && (found is null || changed.Since <= found.Since) ? changed : found ?? FindDue(QueueStage.Failed, pause, now);
    }

    private QueuedBlock? FindDue(QueueStage stage, TimeSpan delay, MonotonicTime now) =>
        this[stage].First?.Value is { } first && now - first.Since >= delay ? first : null;
}
