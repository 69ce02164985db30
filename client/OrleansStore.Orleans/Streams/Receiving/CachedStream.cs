using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>The cached events of one stream, and its cursors.</summary>
internal sealed class CachedStream(StreamId id, long evicted)
{
    // The slots before _first are empty. They are removed in bulk.
    private readonly List<StoredEvent?> _events = [];
    private int _first;

    public StreamId Id => id;

    /// <summary>The cache has all received events of the stream above this number.</summary>
    public long Evicted { get; private set; } = evicted;

    public HashSet<EventCursor> Cursors { get; } = [];

    public bool IsUnused => _first == _events.Count && Cursors.Count == 0;

    public void Add(StoredEvent stored) => _events.Add(stored);

    public void EvictOldest()
    {
        Evicted = _events[_first]!.Number;
        _events[_first++] = null;
        if (2 * _first >= _events.Count)
        {
            _events.RemoveRange(0, _first);
            _events.TrimExcess();
            _first = 0;
        }
    }

    public StoredEvent? FindAfter(long number)
    {
        var (start, end) = (_first, _events.Count);
        while (start < end)
        {
            var middle = (start + end) / 2;
            (start, end) = _events[middle]!.Number > number ? (start, middle) : (middle + 1, end);
        }

        return start < _events.Count ? _events[start] : null;
    }
}
