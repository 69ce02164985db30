using Orleans.Serialization;
using Orleans.Streams;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Receiving;

/// <summary>The latest events of one queue and the cursors of its subscribers. It performs no IO, and runs on the scheduler of its pulling agent.</summary>
/// <remarks>Orleans' own caches cannot reload an evicted event, so they limit a rewind to the memory, and stop or drop events for a slow subscriber.</remarks>
internal sealed class EventCache : IQueueCache
{
    /// <summary>How long a full cache waits for a subscriber before it leaves that subscriber to read from the store.</summary>
    public static readonly TimeSpan MaxEvictionDelay = TimeSpan.FromSeconds(2);

    /// <summary>Orleans never disposes of the cursor of a subscriber that leaves during its handshake. That cursor must not hold the checkpoint.</summary>
    public static readonly TimeSpan AbandonedAfter = TimeSpan.FromMinutes(1);

    private readonly int _maxBytes;
    private readonly Serializer _serializer;
    private readonly TimeProvider _clock;
    private readonly Queue<(StoredEvent Event, long Arrival)> _events = new();
    private readonly Dictionary<StreamId, CachedStream> _streams = [];
    private readonly HashSet<EventCursor> _cursors = [];
    private readonly HashSet<StreamId> _woken = [];
    private readonly Dictionary<StreamId, long> _resumptions = [];
    private long _evicted;

    // An agent that shuts down disposes of its cursors, and ignores new events. Until its next pull, neither may therefore move the checkpoint.
    private long _checkpointLimit;

    public EventCache(int maxBytes, bool deliversBatches, Serializer serializer, TimeProvider clock) =>
        (_maxBytes, DeliversBatches, _serializer, _clock, Replays) = (maxBytes, deliversBatches, serializer, clock, new ReplayRequests(maxBytes, Wake));

    /// <summary>Whether the agent takes several events from a cursor before it delivers them.</summary>
    public bool DeliversBatches { get; }

    public ReplayRequests Replays { get; }

    /// <summary>Ends the wait of a pull.</summary>
    public Signal Changed { get; } = new();

    public long Bytes { get; private set; }

    /// <summary>The number of the latest event.</summary>
    public long Received { get; private set; }

    /// <summary>All events up to this number have been delivered.</summary>
    public long Checkpoint { get; private set; }

    public int CursorsBehind => _cursors.Count(static cursor => cursor.IsBehind);

    public void Start(long checkpoint) => _evicted = _checkpointLimit = Received = Checkpoint = checkpoint;

    /// <summary>Records that the agent is still running.</summary>
    public void BeginPull() => _checkpointLimit = Received;

    public int GetMaxAddCount() => 1000;

    /// <summary>The receiver holds events back instead, because an agent under pressure would not get the notices that wake cursors.</summary>
    public bool IsUnderPressure() => false;

    public bool TryPurgeFromCache(out IList<IBatchContainer> purgedItems)
    {
        purgedItems = [];
        return false;
    }

    public void AddToCache(IList<IBatchContainer> messages)
    {
        var now = _clock.GetTimestamp();
        foreach (var notice in messages.Cast<StreamNotice>())
        {
            var stream = GetStream(notice.StreamId);
            if (notice.Event is { } stored)
            {
                stream.Add(stored);
                _events.Enqueue((stored, now));
                (Received, Bytes) = (stored.Number, Bytes + stored.MemoryBytes);
            }

            foreach (var cursor in stream.Cursors)
            {
                cursor.ExpectRefresh(now);
            }

            RemoveIfUnused(stream);
        }
    }

    public IQueueCacheCursor GetCacheCursor(StreamId streamId, StreamSequenceToken? token)
    {
        var after = _resumptions.Remove(streamId, out var expired) ? expired : token switch
        {
            null => Received,
            { EventIndex: Delivery.LiveIndex } => Math.Max(token.SequenceNumber, Checkpoint),
            { EventIndex: Delivery.ReplayIndex } => token.SequenceNumber,
            _ => Math.Max(token.SequenceNumber, 1) - 1,
        };
        var placeholder = token is { EventIndex: < 0 } ? new Delivery(new(token.SequenceNumber, streamId, [], []), token.EventIndex, _serializer) : null;
        var cursor = new EventCursor(this, GetStream(streamId), after, placeholder);
        cursor.Stream.Cursors.Add(cursor);
        _cursors.Add(cursor);
        return cursor;
    }

    /// <summary>The agent replaces a cursor at once when it throws. The new one then continues with the oldest event, instead of skipping them all.</summary>
    public void ResumeNextCursorAfter(StreamId stream, long expired) => _resumptions[stream] = expired;

    public Delivery CreateDelivery(StoredEvent stored) => new(stored, stored.Number > Checkpoint ? Delivery.LiveIndex : Delivery.ReplayIndex, _serializer);

    public void Remove(EventCursor cursor)
    {
        if (_cursors.Remove(cursor))
        {
            _checkpointLimit = Math.Min(_checkpointLimit, cursor.Delivered);
            cursor.Stream.Cursors.Remove(cursor);
            RemoveIfUnused(cursor.Stream);
            Replays.Cancel(cursor);
            Changed.Set();
        }
    }

    public void Wake(StreamId stream)
    {
        _woken.Add(stream);
        Changed.Set();
    }

    /// <summary>Returns notices for as many of the new events as fit, and for the streams whose cursors can continue.</summary>
    public List<IBatchContainer> TakeNotices(Queue<StoredEvent> incoming, int maxEvents)
    {
        Evict();
        var (notices, bytes) = (new List<IBatchContainer>(), Bytes);
        while (bytes < _maxBytes && notices.Count < maxEvents && incoming.TryDequeue(out var stored))
        {
            notices.Add(new StreamNotice(stored.Stream, stored.Number, stored));
            bytes += stored.MemoryBytes;
        }

        notices.AddRange(_woken.Select(stream => new StreamNotice(stream, Received + 1, Event: null)));
        _woken.Clear();
        return notices;
    }

    public long AdvanceCheckpoint()
    {
        if (Checkpoint < Received)
        {
            _cursors.Where(cursor => cursor.IgnoredSince is { } since && _clock.GetElapsedTime(since) > AbandonedAfter).ToList().ForEach(Remove);
            Checkpoint = Math.Max(Checkpoint, _cursors.Select(static cursor => cursor.Delivered).Append(_checkpointLimit).Min());
        }

        return Checkpoint;
    }

    /// <summary>Frees an eighth of the cache, so that the next pull can bring many events.</summary>
    private void Evict()
    {
        while (Bytes > _maxBytes - (_maxBytes / 8))
        {
            var (oldest, arrival) = _events.Peek();
            var stream = _streams[oldest.Stream];
            if (_clock.GetElapsedTime(arrival) < MaxEvictionDelay && stream.Cursors.Any(cursor => !cursor.IsBehind && cursor.After < oldest.Number))
            {
                return;
            }

            foreach (var cursor in stream.Cursors)
            {
                cursor.SkipTo(oldest);
            }

            _events.Dequeue();
            stream.EvictOldest();
            RemoveIfUnused(stream);
            (_evicted, Bytes) = (oldest.Number, Bytes - oldest.MemoryBytes);
        }
    }

    private CachedStream GetStream(StreamId id) => _streams.TryGetValue(id, out var stream) ? stream : _streams[id] = new CachedStream(id, _evicted);

    private void RemoveIfUnused(CachedStream stream)
    {
        if (stream.IsUnused)
        {
            _streams.Remove(stream.Id);
        }
    }
}
