namespace OrleansStore.Buckets.Replicas;

/// <summary>Deadlines of lock queue entries or leases, ordered by time. They exist only in the memory of the leader.</summary>
internal sealed class RecordDeadlines
{
    private readonly Dictionary<StoreKey, MonotonicTime> _ends = [];

    // Invariant: exactly the content of _ends.
    private readonly SortedSet<(MonotonicTime End, StoreKey Place)> _order = [];

    /// <summary>Until when somebody waits for a keep-alive for a record; null where nobody does.</summary>
    public MonotonicTime? EndOf(StoreKey record) => _ends.TryGetValue(record, out var end) ? end : null;

    /// <summary>Gives a record time; never less than it had, for somebody may have been told.</summary>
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

    /// <summary>Whether a record has no time left. From then on no keep-alive counts, whether or not its end was proposed already: that could no longer be taken back.</summary>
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
