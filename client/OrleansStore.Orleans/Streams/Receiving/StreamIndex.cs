using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>Remembers which streams occur in the ranges of a queue that have passed through memory, so that a rewind reads only the ranges it needs.</summary>
/// <param name="maxBytes">The memory of the index. Above it, the ranges that were added first are forgotten.</param>
internal sealed class StreamIndex(int maxBytes)
{
    private const int EntryBytes = 32;
    private const int RangeBytes = 1024;

    // Evicted events share a range up to about one page of the store.
    private const int MaxEvictedBytes = ScanRequest.MaxPageBytes;

    // Invariant: sorted by After. Ranges may overlap.
    private readonly List<IndexedRange> _ranges = [];
    private readonly Queue<IndexedRange> _byAge = new();
    private IndexedRange? _evicted;
    private long _evictedBytes;
    private long _bytes;

    /// <summary>Adds the numbers above <paramref name="after"/> up to <paramref name="last"/>. The list must have all their events, in order.</summary>
    public void AddPage(long after, long last, List<StoredEvent> events)
    {
        if (after >= last || _ranges.Exists(range => range.After <= after && last <= range.Last))
        {
            return;
        }

        var added = Open(after);
        foreach (var stored in events.TakeWhile(each => each.Number <= last))
        {
            Add(added, stored);
        }

        added.Last = last;
        Trim();
    }

    /// <summary>Adds the next event that leaves the cache, which directly follows the number <paramref name="after"/>.</summary>
    public void AddEvicted(long after, StoredEvent stored)
    {
        if (_evicted is null || _evictedBytes > MaxEvictedBytes)
        {
            (_evicted, _evictedBytes) = (Open(after), 0);
        }

        Add(_evicted, stored);
        _evictedBytes += stored.MemoryBytes;
        Trim();
    }

    /// <summary>Returns the highest number up to which a stream is known to have no event above <paramref name="after"/>.</summary>
    public long Skip(StreamId stream, long after)
    {
        foreach (var range in _ranges)
        {
            if (range.After <= after && after < range.Last && range.LastOfStream.GetValueOrDefault(stream.GetHashCode()) <= after)
            {
                after = range.Last;
            }
        }

        return after;
    }

    private IndexedRange Open(long after)
    {
        var range = new IndexedRange(after);
        _ranges.Insert(_ranges.FindLastIndex(other => other.After <= after) + 1, range);
        _byAge.Enqueue(range);
        _bytes += RangeBytes;
        return range;
    }

    private void Add(IndexedRange range, StoredEvent stored)
    {
        var before = range.LastOfStream.Count;
        range.Last = range.LastOfStream[stored.Stream.GetHashCode()] = stored.Number;
        _bytes += EntryBytes * (range.LastOfStream.Count - before);
    }

    private void Trim()
    {
        while (_bytes > maxBytes)
        {
            var oldest = _byAge.Dequeue();
            _ranges.Remove(oldest);
            _bytes -= RangeBytes + (EntryBytes * oldest.LastOfStream.Count);
            _evicted = _evicted == oldest ? null : _evicted;
        }
    }

    private sealed class IndexedRange(long after)
    {
        public long After => after;

        public long Last { get; set; }

        /// <summary>The last number of each stream, by its hash. A collision only causes a needless read.</summary>
        public Dictionary<int, long> LastOfStream { get; } = [];
    }
}
