using System.Collections.Immutable;
using OrleansStore.Buckets.Records;
using OrleansStore.Diagnostics;
using OrleansStore.Placement.Hashing;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.History;

/// <summary>The latest change events of a bucket, without gaps, bounded by count, bytes and age; older revisions are dropped as a whole.</summary>
/// <remarks>
/// The newer events are in a linked list of chunks that only grows at the end and shrinks at the front. A view is therefore just a position and a count, and
/// later changes do not affect it. The older ones may be in tables.
/// </remarks>
internal sealed class HistoryLog
{
    // The memory of an event in its chunk, and of the array header of its previous record.
    private const int EventBytes = 64;

    private const int MaxRecentChunks = 8;

    private HistoryChunk _first;
    private HistoryChunk _last;
    private int _offset;
    private long _era = 1;

    // A chunk near the end, and the number of chunks that follow it. Invariant: none of its events was dropped.
    private (HistoryChunk? Chunk, int Following) _recent;

    // The number of events and runs in the chunks.
    private int _slots;

    // The number of slots of the first revision, or 0 if they have not been counted yet.
    private int _firstLength;

    // The memory of the previous records and runs, and that of the new records.
    private long _previousBytes;
    private long _writtenBytes;
    private StoredEvents _stored;

    // The oldest stored revisions, which are read ahead. Nearly every command drops one.
    private ArraySegment<RevisionSummary> _oldest;

    public HistoryLog() => _first = _last = new HistoryChunk(_era);

    public int Count { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>Events up to this revision were dropped; those of all later ones are here.</summary>
    public Revision Compacted { get; private set; }

    /// <summary>The last run of each set of tables that runs refer to.</summary>
    public ImmutableArray<ChangeRun> LastRuns { get; private set; } = [];

    /// <summary>The size of the events in runs.</summary>
    public long RunBytes { get; private set; }

    /// <summary>Receives the events that are dropped; null if they are discarded.</summary>
    public EvictedChanges? Evicted { get; set; }

    /// <summary>
    /// Whether a new event may have only the head of its stored previous record. A watch would read that record in its turn, instead of ahead of the apply.
    /// </summary>
    public bool TakesHeads => _stored.Tables is not null && Evicted is null;

    /// <summary>The current history. Valid until the next change.</summary>
    public HistoryView Current => new(_first, _offset, _slots, Count, Compacted, _stored);

    /// <summary>An estimate of the memory that a flush would free. A new record is either live or the previous record of a later event.</summary>
    public long FlushableBytes => _previousBytes + ((long)EventBytes * _slots);

    private WallTime FirstTime => _stored.Count > 0 ? ReadOldest(1)[0].Time : _first[_offset].Time;

    private Revision FirstRevision => _stored.Count > 0 ? ReadOldest(1)[0].Revision : _first[_offset].Revision;

    /// <summary>Returns an immutable view of the current history.</summary>
    public HistoryView View()
    {
        _era++;
        return Current;
    }

    /// <summary>As <see cref="HistoryView.From"/>. A watch reads the latest revisions all the time, so this finds them without passing all chunks.</summary>
    public IEnumerable<ChangeEvent> From(Revision revision, int skip = 0, Predicate<ChangeEvent>? needsValues = null)
    {
        var slots = (_recent.Following * HistoryChunk.Capacity) + _last.Count;
        var view = _recent.Chunk is { } chunk && chunk[0].Revision < revision
            ? new HistoryView(chunk, 0, slots, slots, Compacted, _stored with { Count = 0 })
            : Current;
        return view.From(revision, skip, needsValues);
    }

    /// <summary>Returns a copy that any thread may read, and that must not be changed.</summary>
    public HistoryLog Freeze()
    {
        _era++;
        return (HistoryLog)MemberwiseClone();
    }

    /// <summary>Fills an empty history with a part of another one.</summary>
    /// <param name="source">The other history.</param>
    /// <param name="tables">Tables with that part of its stored events; null if it has no tables.</param>
    /// <param name="isKept">Selects that part of its events in memory.</param>
    /// <param name="hashes">The keys whose stored records those tables have.</param>
    public void Inherit(HistoryView source, ITableSet? tables, Func<ChangeEvent, bool> isKept, HashRange hashes)
    {
        var (count, bytes) = (tables is null ? [] : HistoryEntries.ReadRevisions(tables, source.Compacted.Next))
            .Aggregate((Count: 0, Bytes: 0L), static (sum, each) => (sum.Count + each.Count, sum.Bytes + each.Bytes));
        Attach(new StoredEvents(tables, count, source.Resident.Compacted), source.Compacted, bytes);
        for (var cursor = source.Resident.Start(); cursor.MoveToNextSlot();)
        {
            var slot = cursor.Current with { Run = cursor.Current.Run?.Filter(isKept) };
            if (slot.Run is null ? isKept(slot) : slot.Count > 0)
            {
                Append(RecordHead.IsHead(slot.Previous) && !hashes.Contains(slot.Record.Namespace, slot.Record.Key.Span) ? slot.ReferTo(source.Tables!) : slot);
            }
        }
    }

    public void Append(ChangeEvent change)
    {
        if (_last.Count == HistoryChunk.Capacity)
        {
            _last = _last.Next = new HistoryChunk(_era, HistoryChunk.Capacity);
            _recent = _recent switch
            {
                (null, _) => (_last, 0),
                (var chunk, MaxRecentChunks) => (chunk.Next, MaxRecentChunks),
                var (chunk, following) => (chunk, following + 1),
            };
        }

        _last.Add(change);
        Count += change.Count;
        Bytes += change.SizeBytes;
        CountSlot(change, 1);
        if (change.Run is { } run)
        {
            LastRuns = (LastRuns is [.., var last] && last.Tables == run.Tables ? LastRuns[..^1] : LastRuns).Add(run);
        }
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
        while ((Count > maxEvents || Bytes > maxBytes) && FirstTime < sparedFrom)
        {
            DropRevision();
        }
    }

    /// <summary>
    /// Drops the revisions older than a time, except the newest of them. That one is needed to read the state from that time until the next change.
    /// </summary>
    public void TrimBefore(WallTime time)
    {
        while (Count > 0 && FirstTime <= time && FindSecond() is { } second && second <= time)
        {
            DropRevision();
        }
    }

    /// <summary>Drops the revisions before a time, and then the oldest ones until the new records, and all records in memory, are within limits.</summary>
    public void TrimMemory(WallTime time, long maxWrittenBytes, long maxBytes)
    {
        while (Count > 0 && (FirstTime < time || _writtenBytes > maxWrittenBytes || _writtenBytes + _previousBytes > maxBytes))
        {
            DropRevision();
        }
    }

    /// <summary>Drops the revisions below one.</summary>
    public void TrimBelow(Revision revision)
    {
        while (Count > 0 && FirstRevision < revision)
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

    /// <summary>Sets the events of a history that was loaded without them.</summary>
    public void Attach(StoredEvents stored, Revision compacted, long bytes)
    {
        RestoreCompacted(compacted);
        (_stored, Count, Bytes) = (stored, stored.Count, bytes);
    }

    /// <summary>Switches to other tables with the same content.</summary>
    public void Use(ITableSet tables) => _stored = _stored with { Tables = tables };

    /// <summary>Switches to tables that hold the events up to a revision, and frees the memory of those events.</summary>
    public void Rebase(Revision through, ITableSet tables)
    {
        var stored = _stored.Count;
        while (_slots > 0 && _first[_offset].Revision <= through)
        {
            stored += _first[_offset].Count;
            FreeFirst();
        }

        (_stored, _firstLength) = (new StoredEvents(tables, stored, through), 0);
    }

    /// <summary>Returns at least the given number of the oldest stored revisions, which must exist.</summary>
    private ArraySegment<RevisionSummary> ReadOldest(int count) => _oldest.Count >= count
        ? _oldest
        : _oldest = HistoryEntries.ReadRevisions(_stored.Tables!, Compacted.Next).Take(HistoryEntries.SummariesPerEntry).ToArray();

    /// <returns>The time of the second revision, or null if there is none.</returns>
    private WallTime? FindSecond()
    {
        if (_stored.Count > 0)
        {
            return ReadOldest(1)[0].Count < _stored.Count ? ReadOldest(2)[1].Time : Count > _stored.Count ? _first[_offset].Time : null;
        }

        if (_firstLength == 0)
        {
            var cursor = new HistoryCursor(_first, _offset, _slots);
            for (var first = _first[_offset].Revision; cursor.MoveToNextSlot() && cursor.Current.Revision == first;)
            {
                _firstLength++;
            }
        }

        if (_firstLength == _slots)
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
        if (_stored.Count > 0)
        {
            var dropped = ReadOldest(1)[0];
            Evicted?.Add(dropped, _stored.Tables!);
            (_oldest, _stored) = (_oldest[1..], _stored with { Count = _stored.Count - dropped.Count });
            (Compacted, Count, Bytes) = (dropped.Revision, Count - dropped.Count, Bytes - dropped.Bytes);
            return;
        }

        // A reader that resumes needs all events of a revision or none.
        Compacted = _first[_offset].Revision;
        _firstLength = 0;
        while (Count > 0 && _first[_offset].Revision == Compacted)
        {
            Count -= _first[_offset].Count;
            Bytes -= _first[_offset].SizeBytes;
            Evicted?.Add(RecordHead.IsHead(_first[_offset].Previous) ? _first[_offset].ReferTo(_stored.Tables!) : _first[_offset]);
            FreeFirst();
        }

        Evicted?.Trim();
    }

    private void CountSlot(in ChangeEvent change, int sign)
    {
        _slots += sign;
        _previousBytes += sign * (change.Run is null ? change.Previous.Bytes.Length : ChangeRun.MemoryBytes);
        _writtenBytes += sign * (ChangeEvent.OverheadBytes + change.Record.Bytes.Length);
        RunBytes += sign * (change.Run?.Bytes ?? 0);
    }

    private void FreeFirst()
    {
        _recent = _recent.Chunk == _first ? default : _recent;
        CountSlot(_first[_offset], -1);
        LastRuns = _first[_offset].Run is { } run ? LastRuns.Remove(run) : LastRuns;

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
