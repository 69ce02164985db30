namespace OrleansStore.Buckets.History;

/// <summary>Some consecutive change events.</summary>
internal sealed class HistoryChunk(long era, int initialSize = 4)
{
    public const int Capacity = 32;

    // The array grows on demand, because most of the thousands of buckets see few changes. A reader of the old array sees the same events.
    private ChangeEvent[] _events = new ChangeEvent[initialSize];

    /// <summary>The era of the log in which the chunk was made; views of later eras may see it.</summary>
    public long Era { get; } = era;

    public int Count { get; private set; }

    public HistoryChunk? Next { get; set; }

    public ChangeEvent this[int index] => _events[index];

    public void Add(ChangeEvent change)
    {
        if (Count == _events.Length)
        {
            Array.Resize(ref _events, Math.Min(2 * Count, Capacity));
        }

        _events[Count++] = change;
    }

    public void Clear(int index) => _events[index] = default;

    /// <summary>Copies the chunk, keeping only the events after an index.</summary>
    public HistoryChunk CopyBehind(int index, long copyEra)
    {
        var copy = new HistoryChunk(copyEra) { _events = new ChangeEvent[_events.Length], Count = Count, Next = Next };
        Array.Copy(_events, index + 1, copy._events, index + 1, Count - index - 1);
        return copy;
    }
}
