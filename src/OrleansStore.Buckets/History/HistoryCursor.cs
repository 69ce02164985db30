namespace OrleansStore.Buckets.History;

/// <summary>Goes through the events of a <see cref="HistoryView"/> from the oldest on.</summary>
/// <remarks>An event that <c>needsValues</c> rejects may have a <see cref="Records.RecordHead"/> for either record, which saves a read.</remarks>
internal struct HistoryCursor(
    HistoryChunk chunk, int offset, int count, StoredEvents stored = default, Revision compacted = default, Predicate<ChangeEvent>? needsValues = null)
{
    private HistoryChunk _chunk = chunk;
    private int _offset = offset;
    private int _left = count;

    // The first revision to read from the tables; null once they have nothing more.
    private Revision? _storedFrom = stored.Count > 0 ? compacted.Next : null;
    // The events of the tables or of a run, and how many to skip when the next of these begins.
    private IEnumerator<ChangeEvent>? _loaded;
    private int _skip;

    /// <summary>The event; valid after <see cref="MoveNext"/> returned true.</summary>
    public ChangeEvent Current { get; private set; }

    public bool MoveNext()
    {
        if (_storedFrom is { } from)
        {
            (_loaded, _storedFrom, _skip) = (HistoryEntries.ReadEvents(stored.Tables!, from, _skip, needsValues).GetEnumerator(), null, 0);
        }

        while (_loaded?.MoveNext() != true)
        {
            if (!MoveToNextSlot())
            {
                return false;
            }

            (_loaded, _skip) = (Current.Run?.Read(_skip).GetEnumerator(), 0);
            if (_loaded is null)
            {
                Current = needsValues?.Invoke(Current) == false ? Current : Current.Complete(stored.Tables);
                return true;
            }
        }

        Current = _loaded.Current;
        return true;
    }

    /// <summary>Moves to the next event or run in memory. It reads no table.</summary>
    public bool MoveToNextSlot()
    {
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

    /// <summary>Skips the events below a revision, and some of its own. Call this before the first <see cref="MoveNext"/>.</summary>
    public void Seek(Revision revision, int skip = 0)
    {
        _storedFrom = revision > stored.Last ? null : revision > _storedFrom ? revision : _storedFrom;
        while (_left > HistoryChunk.Capacity - _offset && _chunk[HistoryChunk.Capacity - 1].Revision < revision)
        {
            _left -= HistoryChunk.Capacity - _offset;
            _chunk = _chunk.Next!;
            _offset = 0;
        }

        _skip = revision > compacted ? skip : 0;
        for (var next = this; next.MoveToNextSlot() && next.Current is var slot && slot.Revision <= revision;)
        {
            if (slot.Revision == revision && slot.Count > _skip)
            {
                break;
            }

            _skip -= slot.Revision == revision ? slot.Count : 0;
            MoveToNextSlot();
        }
    }
}
