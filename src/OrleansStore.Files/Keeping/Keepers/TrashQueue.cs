namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>The trash entries and leftovers of one bucket, in the order in which they fall due. Safe for concurrent use.</summary>
/// <remarks>A key stays in the queue after its record has gone. The collector reads the record before it acts.</remarks>
internal sealed class TrashQueue
{
    private readonly Lock _gate = new();

    // The history of a keyspace can change, so these are ordered by their end and not by their due time.
    private readonly PriorityQueue<StoreKey, WallTime> _aging = new();
    private readonly PriorityQueue<StoreKey, WallTime> _scheduled = new();

    /// <summary>Adds a record that is due when the history has passed since a time.</summary>
    public void AddAging(StoreKey key, WallTime since)
    {
        lock (_gate)
        {
            _aging.Enqueue(key, since);
        }
    }

    public void Add(StoreKey key, WallTime due)
    {
        lock (_gate)
        {
            _scheduled.Enqueue(key, due);
        }
    }

    public StoreKey? TakeDue(WallTime now, TimeSpan history)
    {
        lock (_gate)
        {
            return _aging.TryPeek(out _, out var since) && now - since >= history ? _aging.Dequeue()
                : _scheduled.TryPeek(out _, out var due) && now >= due ? _scheduled.Dequeue()
                : null;
        }
    }
}
