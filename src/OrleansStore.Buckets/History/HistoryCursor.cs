namespace OrleansStore.Buckets.History;

/// <summary>Goes through the events of a <see cref="HistoryView"/> from the oldest on.</summary>
internal struct HistoryCursor(HistoryChunk chunk, int offset, int count, StoredEvents stored = default, Revision compacted = default)
{
    private HistoryChunk _chunk = chunk;
    private int _offset = offset;
    private int _left = count;

    // The first revision to read from the tables; null once they have nothing more.
    private Revision? _storedFrom = stored.Count > 0 ? compacted.Next : null;
    private IEnumerator<ChangeEvent>? _storedEvents;

    /// <summary>The event; valid after <see cref="MoveNext"/> returned true.</summary>
    public ChangeEvent Current { get; private set; }

    public bool MoveNext()
    {
        if (_storedFrom is { } from && (_storedEvents ??= HistoryEntries.ReadEvents(stored.Tables!, from).GetEnumerator()).MoveNext())
        {
            Current = _storedEvents.Current;
            return true;
        }

        _storedFrom = null;
        if (_left == 0)
        {
            return false;
        }

        if (_offset == HistoryChunk.Capacity)
        {
            _chunk = _chunk.Next!;
            _offset = 0;
        }

        Current = _chunk[_offset++];
        _left--;
        return true;
    }

    /// <summary>Passes over chunks whose events are all below a revision; to be called before the first <see cref="MoveNext"/>.</summary>
    public void SkipChunksBelow(Revision revision)
    {
        _storedFrom = revision > stored.Last ? null : revision > _storedFrom ? revision : _storedFrom;
        while (_left > HistoryChunk.Capacity - _offset && _chunk[HistoryChunk.Capacity - 1].Revision < revision)
        {
            _left -= HistoryChunk.Capacity - _offset;
            _chunk = _chunk.Next!;
            _offset = 0;
        }
    }
}
