using System.Runtime.CompilerServices;
using Orleans.Providers.Streams.Common;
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

    // A new agent can get the token of an event that it has not received yet. That number follows the clock of another silo.
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromSeconds(10);

    private readonly int _maxBytes;
    private readonly Serializer _serializer;
    private readonly TimeProvider _clock;
    private readonly Queue<(StoredEvent Event, long Arrival)> _events = new();
    private readonly Dictionary<StreamId, CachedStream> _streams = [];
    private readonly HashSet<EventCursor> _cursors = [];
    private readonly HashSet<StreamId> _woken = [];
    private readonly Dictionary<StreamId, long> _resumptions = [];
    private readonly ConditionalWeakTable<StreamSequenceToken, StrongBox<long>> _subscriberTokens = [];
    private readonly List<long> _handshakes = [];
    private long _evicted;

    // The first event since the checkpoint last reached the end of the queue.
    private long _firstPending;

    // An agent that shuts down disposes of its cursors, and ignores new events. Until its next pull, neither may therefore move the checkpoint.
    private long _checkpointLimit;

    public EventCache(int maxBytes, bool deliversBatches, Serializer serializer, TimeProvider clock)
    {
        (_maxBytes, DeliversBatches, _serializer, _clock, Replays) = (maxBytes, deliversBatches, serializer, clock, new ReplayRequests(maxBytes, Wake));
        Index = new StreamIndex(maxBytes / 2);
    }

    /// <summary>Whether the agent takes several events from a cursor before it delivers them.</summary>
    public bool DeliversBatches { get; }

    public ReplayRequests Replays { get; }

    public StreamIndex Index { get; }

    /// <summary>The events that Orleans has skipped. They hold the checkpoint until the receiver has stored and removed them.</summary>
    public Queue<(StoredEvent Event, DeliveryFailure Failure)> Refused { get; } = new();

    /// <summary>Ends the wait of a pull.</summary>
    public Signal Changed { get; } = new();

    public long Bytes { get; private set; }

    /// <summary>The number of the latest event.</summary>
    public long Received { get; private set; }

    /// <summary>All events up to this number have been delivered.</summary>
    public long Checkpoint { get; private set; }

    /// <summary>A lower bound of the first number above the checkpoint; null if all received events have been delivered.</summary>
    public long? OldestPending => Checkpoint < Received ? Math.Max(_firstPending, Checkpoint + 1) : null;

    /// <summary>A stream whose subscriber holds the checkpoint; null if there is none.</summary>
    public StreamId? SlowestStream => _cursors.FirstOrDefault(cursor => cursor.Delivered <= Checkpoint)?.Stream.Id;

    public bool HasFailingDelivery => _cursors.Any(static cursor => cursor.Failure is not null);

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
                _firstPending = Checkpoint == Received ? stored.Number : _firstPending;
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

    /// <summary>Holds the checkpoint for a subscriber that has no cursor yet. Pass the result to <see cref="EndHandshake"/>.</summary>
    public long BeginHandshake()
    {
        _handshakes.Add(Received);
        return Received;
    }

    public void EndHandshake(long held)
    {
        _handshakes.Remove(held);
        _checkpointLimit = Math.Min(_checkpointLimit, held);
    }

    /// <summary>Decides where the cursor begins that the agent is about to open with a token from a subscriber.</summary>
    /// <param name="token">The token.</param>
    /// <param name="isImplicit">Whether the subscription is implicit. Orleans continues those after the event of their token.</param>
    /// <param name="previous">The cursor whose delivery the subscriber answered with the token; null in a handshake.</param>
    /// <returns>False if this queue cannot have issued the token. The subscriber then continues as if it had none.</returns>
    public bool TryResume(StreamSequenceToken token, bool isImplicit, EventCursor? previous)
    {
        var isForeign = token.SequenceNumber > Math.Max(Received, QueueKeys.NumberAt(_clock.GetUtcNow() + MaxClockSkew));

        // A grain that deactivates after an event and resumes with its token would otherwise get that event for ever.
        var isProcessed = token.EventIndex >= 0 && (isImplicit || previous?.LastProcessed == token.SequenceNumber);
        var after = isForeign ? Math.Min(previous?.Delivered ?? Checkpoint, Received) : isProcessed ? Math.Max(token.SequenceNumber, 0) : StartOf(token);
        _subscriberTokens.AddOrUpdate(token, new StrongBox<long>(after));
        return !isForeign;
    }

    public IQueueCacheCursor GetCacheCursor(StreamId streamId, StreamSequenceToken? token)
    {
        long? resumed = token is not null && _subscriberTokens.TryGetValue(token, out var start) ? start.Value : null;
        var after = _resumptions.Remove(streamId, out var expired) ? expired : resumed ?? StartOf(token);
        var cursor = new EventCursor(this, GetStream(streamId), after, placeholder: resumed is not null || token is { EventIndex: < 0 } ? token : null)
        {
            LastProcessed = after >= token?.SequenceNumber ? token.SequenceNumber : null,
        };
        cursor.Stream.Cursors.Add(cursor);
        _cursors.Add(cursor);
        return cursor;
    }

    /// <summary>The agent replaces a cursor at once when it throws. The new one then continues with the oldest event, instead of skipping them all.</summary>
    public void ResumeNextCursorAfter(StreamId stream, long expired) => _resumptions[stream] = expired;

    public Delivery CreateDelivery(EventCursor cursor, StoredEvent stored) =>
        new(cursor, stored, new EventSequenceTokenV2(stored.Number, stored.Number > Checkpoint ? Delivery.LiveIndex : Delivery.ReplayIndex), _serializer);

    public Delivery CreatePlaceholder(EventCursor cursor, StreamSequenceToken token) =>
        new(cursor, new StoredEvent(token.SequenceNumber, cursor.Stream.Id, [], []), token, _serializer);

    /// <summary>Passes a page of the store to the waiting cursors and to the index.</summary>
    /// <param name="after">The number after which the page begins.</param>
    /// <param name="received">The value of <see cref="Received"/> before the page was read.</param>
    /// <param name="page">The page.</param>
    public void Replay(long after, long received, EventPage page)
    {
        var last = page.IsLast ? received : Math.Min(received, page.Events[^1].Number);
        Index.AddPage(Math.Max(after, page.Expired), Math.Min(last, _evicted), page.Events);
        Replays.Serve(after, last, page, _cursors.Count(static cursor => cursor.IsBehind));
    }

    public void RecordOutage()
    {
        foreach (var cursor in _cursors)
        {
            cursor.RecordOutage();
        }
    }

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
            var needed = _cursors.Select(static cursor => cursor.Delivered).Concat(_handshakes).Concat(Refused.Select(static each => each.Event.Number - 1));
            Checkpoint = Math.Max(Checkpoint, needed.Append(_checkpointLimit).Min());
        }

        return Checkpoint;
    }

    private long StartOf(StreamSequenceToken? token) => token switch
    {
        null => Received,
        { EventIndex: Delivery.LiveIndex } => Math.Max(token.SequenceNumber, Checkpoint),
        { EventIndex: Delivery.ReplayIndex } => token.SequenceNumber,
        _ => Math.Max(token.SequenceNumber, 1) - 1,
    };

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
            Index.AddEvicted(_evicted, oldest);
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
