using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.History;

/// <summary>The latest change events of a bucket, without gaps, bounded by count, bytes and age; older revisions are dropped as a whole.</summary>
/// <remarks>
/// Events are stored in a linked list of chunks that only grows at the end and shrinks at the front. A view is therefore just a position and a count, and later
/// changes do not affect it.
/// </remarks>
internal sealed class HistoryLog
{
    private HistoryChunk _first;
    private HistoryChunk _last;
    private int _offset;
    private long _era = 1;

    // The number of events in the first revision, or 0 if they have not been counted yet.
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

    /// <summary>The current history. Valid until the next change.</summary>
    public HistoryView Current => new(_first, _offset, Count, Compacted);

    /// <summary>Returns an immutable view of the current history.</summary>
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

    /// <summary>Drops the oldest revisions until the bounds hold, but none that was made at or after a time.</summary>
    public void Trim(int maxEvents, long maxBytes, WallTime sparedFrom)
    {
        while ((Count > maxEvents || Bytes > maxBytes) && _first[_offset].Time < sparedFrom)
        {
            DropRevision();
        }
    }

    /// <summary>
    /// Drops the revisions older than a time, except the newest of them. That one is needed to read the state from that time until the next change.
    /// </summary>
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

    /// <summary>Drops the revisions below one.</summary>
    public void TrimBelow(Revision revision)
    {
        while (Count > 0 && _first[_offset].Revision < revision)
        {
            DropRevision();
        }
    }

    /// <summary>Drops all events, including the evicted ones, and counts every revision up to the given one as compacted.</summary>
    public void DropAll(Revision through)
    {
        Evicted = null;
        Trim(0, 0);
        Compacted = through;
    }

    /// <summary>Sets the compacted revision from a snapshot. Call this before appending any event.</summary>
    public void RestoreCompacted(Revision compacted)
    {
        Invariant.Check(Count == 0, $"count={Count}");
        Compacted = compacted;
    }

    /// <returns>The time of the second revision, or null if there is none.</returns>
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

        // Release the event's value now instead of with its chunk. A chunk of large values would otherwise hold several times the history limit.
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

    /// <summary>Replaces the first chunk with a copy that lacks the dropped event, because views may still read the original.</summary>
    private void LeaveFirstToViews()
    {
        var copy = _first.CopyBehind(_offset, _era);
        _last = _last == _first ? copy : _last;
        _first = copy;
    }
}
