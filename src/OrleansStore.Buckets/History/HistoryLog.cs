using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.History;

/// <summary>The latest change events of a bucket, without gaps, bounded by count, bytes and age; older revisions are dropped as a whole.</summary>
/// <remarks>Events stand in a list of chunks that is only ever appended to and dropped from the front, so that a view is two references and a count, and is not
/// disturbed by what comes later.</remarks>
internal sealed class HistoryLog
{
    private HistoryChunk _first;
    private HistoryChunk _last;
    private int _offset;
    private long _era = 1;

    // How many events the first revision has; 0 where they were not counted yet.
    private int _firstLength;

    // The part of Bytes that is previous records.
    private long _previousBytes;

    public HistoryLog() => _first = _last = new HistoryChunk(_era);

    public int Count { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>Events up to this revision were dropped; those of all later ones are here.</summary>
    public Revision Compacted { get; private set; }

    /// <summary>Receives the events that are dropped; null if they are discarded.</summary>
    public EvictedChanges? Evicted { get; set; }

    /// <summary>The history as it is; valid until the next change.</summary>
    public HistoryView Current => new(_first, _offset, Count, Compacted);

    /// <summary>The history as it is, for good.</summary>
    public HistoryView View()
    {
        _era++;
        return Current;
    }

    public void Append(ChangeEvent change)
    {
        if (_last.Count == HistoryChunk.Capacity)
        {
            _last = _last.Next = new HistoryChunk(_era);
        }

        _last.Add(change);
        Count++;
        Bytes += change.SizeBytes;
        _previousBytes += change.Previous.Bytes.Length;
    }

    /// <summary>Drops the oldest revisions until the bounds hold.</summary>
    public void Trim(int maxEvents, long maxBytes)
    {
        while (Count > maxEvents || Bytes > maxBytes)
        {
            DropRevision();
        }
    }

    /// <summary>Drops the revisions that are older than a time, all but the last of them: it says how the records stood at that time, and until the next change.</summary>
    public void TrimBefore(WallTime time)
    {
        while (Count > 0 && _first[_offset].Time <= time && FindSecond() is { } second && second <= time)
        {
            DropRevision();
        }
    }

    /// <summary>Drops the revisions before a time, and then the oldest ones until the bytes without previous records are within a limit.</summary>
    public void TrimWritten(WallTime time, long maxBytes)
    {
        while (Count > 0 && (_first[_offset].Time < time || Bytes - _previousBytes > maxBytes))
        {
            DropRevision();
        }
    }

    /// <summary>Sets what a snapshot says of dropped events, before any is appended.</summary>
    public void RestoreCompacted(Revision compacted)
    {
        Invariant.Check(Count == 0, $"count={Count}");
        Compacted = compacted;
    }

    /// <returns>The time of the second revision; null where there is none.</returns>
    private WallTime? FindSecond()
    {
        if (_firstLength == 0)
        {
            var cursor = new HistoryCursor(_first, _offset, Count);
            for (var first = _first[_offset].Revision; cursor.MoveNext() && cursor.Current.Revision == first;)
            {
                _firstLength++;
            }
        }

        if (_firstLength == Count)
        {
            return null;
        }

        var (chunk, place) = (_first, _offset + _firstLength);
        for (; place >= HistoryChunk.Capacity; place -= HistoryChunk.Capacity)
        {
            chunk = chunk.Next!;
        }

        return chunk[place].Time;
    }

    private void DropRevision()
    {
        // A reader that resumes needs all events of a revision or none.
        Compacted = _first[_offset].Revision;
        _firstLength = 0;
        while (Count > 0 && _first[_offset].Revision == Compacted)
        {
            DropFirst();
        }
    }

    private void DropFirst()
    {
        Count--;
        Bytes -= _first[_offset].SizeBytes;
        _previousBytes -= _first[_offset].Previous.Bytes.Length;
        Evicted?.Add(_first[_offset]);

        // The event's value goes now, not with its chunk: a chunk of large ones would hold a multiple of what the history may have.
        if (_first.Era == _era)
        {
            _first.Clear(_offset);
        }
        else
        {
            LeaveFirstToViews();
        }

        _offset++;
        if (_offset < HistoryChunk.Capacity)
        {
            return;
        }

        _offset = 0;
        if (_first.Next is null)
        {
            _first = _last = new HistoryChunk(_era);
        }
        else
        {
            _first = _first.Next;
        }
    }

    /// <summary>Goes on with a copy of the first chunk, without the event that is being dropped: views may see the old one.</summary>
    private void LeaveFirstToViews()
    {
        var copy = _first.CopyBehind(_offset, _era);
        _last = _last == _first ? copy : _last;
        _first = copy;
    }
}
