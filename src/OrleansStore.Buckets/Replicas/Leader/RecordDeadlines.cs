namespace OrleansStore.Buckets.Replicas.Leader;

/// <summary>Deadlines of lock queue entries or leases, ordered by time. They exist only in the memory of the leader.</summary>
internal sealed class RecordDeadlines
{
    private readonly Dictionary<StoreKey, MonotonicTime> _ends = [];

    // Invariant: exactly the content of _ends.
    private readonly SortedSet<(MonotonicTime End, StoreKey Place)> _order = [];

    /// <summary>Returns the deadline for a record's next keep-alive, or null if it has none.</summary>
    public MonotonicTime? EndOf(StoreKey record) => _ends.TryGetValue(record, out var end) ? end : null;

    /// <summary>Extends a record's deadline. It is never shortened, because it may have been promised to the owner.</summary>
    public void Extend(StoreKey record, MonotonicTime end)
    {
        if (_ends.TryGetValue(record, out var previous))
        {
            if (previous >= end)
            {
                return;
            }

            _order.Remove((previous, record));
        }

        _ends[record] = end;
        _order.Add((end, record));
    }

    /// <summary>
    /// Whether a record's deadline has passed. Keep-alives no longer count from then on, because its deletion may already be proposed and cannot be withdrawn.
    /// </summary>
    public bool IsOver(StoreKey record, MonotonicTime now) => !_ends.TryGetValue(record, out var end) || end <= now;

    public void Remove(StoreKey record)
    {
        if (_ends.Remove(record, out var end))
        {
            _order.Remove((end, record));
        }
    }

    public void Clear()
    {
        _ends.Clear();
        _order.Clear();
    }

    /// <summary>The records whose time is over, at most <paramref name="max"/>; null for none.</summary>
    public List<StoreKey>? FindOver(MonotonicTime now, int max)
    {
        if (_order.Count == 0 || _order.Min.End > now)
        {
            return null;
        }

        var over = new List<StoreKey>();
        foreach (var (end, record) in _order)
        {
            if (end > now || over.Count == max)
            {
                break;
            }

            over.Add(record);
        }

        return over;
    }
}
